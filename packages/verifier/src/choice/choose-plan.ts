/** Decides once for each pair of environment plans which of them runs, by trying them on a base commit. */
import { type planChoices } from '@whoosh/contracts';
import {
  chooseByRuns,
  chooseWithoutRuns,
  digestOfPlans,
  type EnvironmentPlan,
  extraChecks,
  mayMissTests,
} from '@whoosh/environment-plan';
import { type CommitRules, withChoice } from '@whoosh/workspace';
import { listUncovered } from '../checks/uncovered-code.ts';
import { type Verifier } from '../checks/verifier.ts';
import { scoreRun } from './domain/score.ts';

/** Keeps the choices of one repository. */
export interface PlanChoices {
  /** Whether commands run in a sandbox or a container. Otherwise the translation never runs, whatever is stored. */
  readonly isIsolated: boolean;
  /** Returns the choice for this digest, or else the newest one. */
  read(digest: string): Promise<planChoices.StoredChoice | null>;
  write(stored: planChoices.StoredChoice): Promise<unknown>;
}

export interface ChoiceRequest {
  readonly choices: PlanChoices;
  /** A person has asked for it, so the plans run although a choice is stored. */
  readonly decidesAnew: boolean;
  readonly verifierOf: (plan: EnvironmentPlan) => Promise<Verifier>;
}

/** Without its server, each test can wait for a connection. So a translation with servers runs first, and the guess gets twice its time and this. */
const GUESS_EXTRA_MS = 30_000;
/** For its extra checks alone, a translation may take three times as long as the guess, and this. */
const EXTRAS_MS = 60_000;
const NO_RUN = { outcomes: new Map(), texts: new Map(), missing: [], failedSteps: [] };

/** Applies the stored choice, and runs nothing. Without one, the guess stands in. */
export async function recallPlan(rules: CommitRules, choices: PlanChoices): Promise<CommitRules> {
  const { choice, digest, stored } = await lookUp(rules, choices);
  return withChoice(rules, stored?.digest === digest ? stored.choice : choice);
}

/** Returns the rules with the chosen plan. */
export async function choosePlan(
  rules: CommitRules,
  { choices, decidesAnew, verifierOf }: ChoiceRequest,
): Promise<CommitRules> {
  const { candidates, commit } = rules;
  const { guess, translation = guess } = candidates;
  const { choice: plain, digest, stored } = await lookUp(rules, choices);
  if (plain.reason !== 'undecided') return withChoice(rules, plain);
  if (!decidesAnew && stored?.digest === digest && (stored.only_for ?? commit) === commit)
    return withChoice(rules, stored.choice);
  const tryTranslation = async () =>
    await tryPlan(await verifierOf(translation), commit, 'on the base, as in the workflow');
  const startMs = performance.now();
  const early = translation.services.length > guess.services.length ? await tryTranslation() : undefined;
  const timeoutMs = early?.passed ? 2 * Math.ceil(performance.now() - startMs) + GUESS_EXTRA_MS : Infinity;
  const first = await tryPlan(await verifierOf(guess), commit, 'on the base, as guessed', timeoutMs);
  const hasExtras = extraChecks(candidates).length > 0;
  const second = early ?? (hasExtras || mayMissTests(candidates, first) ? await tryTranslation() : undefined);
  const isAffordable = stored?.choice.uses === 'workflow' || (second?.ms ?? 0) <= 3 * first.ms + EXTRAS_MS;
  const { choice, isFinal } = chooseByRuns(first, second, stored?.choice, hasExtras && isAffordable);
  // A base that stays broken for several commits must not make its fallback final.
  const isStillBroken = stored?.only_for != null && choice.reason === 'translation_fails';
  await choices.write({ digest, choice, only_for: isFinal && !isStillBroken ? null : commit });
  return withChoice(rules, choice);
}

async function lookUp({ candidates }: CommitRules, choices: PlanChoices) {
  const { guess, translation = guess } = candidates;
  const choice = chooseWithoutRuns(candidates, choices.isIsolated);
  const digest = digestOfPlans(guess, translation);
  return { choice, digest, stored: choice.reason === 'undecided' ? await choices.read(digest) : null };
}

/** The verifier keeps the outcomes, so that the first change need not repeat them on its base. */
async function tryPlan(verifier: Verifier, commit: string, label: string, timeoutMs: number = Infinity) {
  const { all: checks, repository, options } = verifier;
  if (checks.every(({ isLinter }) => isLinter)) return { ...scoreRun([], NO_RUN, []), ms: 0 };
  const run = await verifier.run({ commit, checks, label, timeoutMs, reason: 'plan_choice', isBase: true });
  options.signal.throwIfAborted();
  const uncovered = listUncovered(options.plan, await repository.paths(commit), run);
  return { ...scoreRun(checks, run, uncovered), ms: run.durationMs ?? 0 };
}
