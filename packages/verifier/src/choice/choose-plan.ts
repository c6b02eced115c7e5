/** Decides once for each pair of environment plans which of them runs, by trying them on a base commit. */
import { join } from 'node:path';
import { type planChoices } from '@whoosh/contracts';
import { deleteFolder } from '@whoosh/lifecycle';
import {
  chooseByRuns,
  chooseWithoutRuns,
  digestOfPlans,
  type EnvironmentPlan,
  mayMissTests,
} from '@whoosh/repository-rules';
import { type CommitRules, createEnvironment, type EnvironmentOptions, withChoice } from '@whoosh/workspace';
import { runChecksAlone } from '../checks/run-checks.ts';
import { StoredResults } from '../checks/stored-results.ts';
import { type ChecksOptions, type CommitRun } from '../checks/types.ts';
import { listUncovered } from '../checks/uncovered-code.ts';
import { scoreRun } from './domain/score.ts';

/** Keeps the choices of one repository. */
export interface PlanChoices {
  /** Whether commands run in a sandbox or a container. Otherwise the translation never runs, whatever is stored. */
  readonly isIsolated: boolean;
  /** Returns the choice for this digest, or else the newest one. */
  read(digest: string): Promise<planChoices.StoredChoice | null>;
  write(stored: planChoices.StoredChoice): Promise<unknown>;
}

type RunOptions = EnvironmentOptions & Pick<ChecksOptions, 'repository' | 'store'>;

export interface ChoiceRequest {
  readonly choices: PlanChoices;
  /** A person has asked for it, so the plans run although a choice is stored. */
  readonly decidesAnew: boolean;
  readonly optionsFor: (plan: EnvironmentPlan) => Promise<RunOptions>;
}

/** Without its server, each test can wait for a connection. So a translation with servers runs first, and the guess gets twice its time and this. */
const GUESS_EXTRA_MS = 30_000;
const NO_RUN = { outcomes: new Map(), texts: new Map(), missing: [], failedSteps: [] };

/** Applies the stored choice, and runs nothing. Without one, the guess stands in. */
export async function recallPlan(rules: CommitRules, choices: PlanChoices): Promise<CommitRules> {
  const { choice, digest, stored } = await lookUp(rules, choices);
  return withChoice(rules, stored?.digest === digest ? stored.choice : choice);
}

/** Returns the rules with the chosen plan, and with its run on their commit if the decision has needed one. */
export async function choosePlan(
  rules: CommitRules,
  { choices, decidesAnew, optionsFor }: ChoiceRequest,
): Promise<{ readonly rules: CommitRules; readonly run?: CommitRun | undefined }> {
  const { candidates, commit } = rules;
  const { guess, translation = guess } = candidates;
  const { choice: plain, digest, stored } = await lookUp(rules, choices);
  if (plain.reason !== 'undecided') return { rules: withChoice(rules, plain) };
  if (!decidesAnew && stored?.digest === digest && (stored.only_for ?? commit) === commit)
    return { rules: withChoice(rules, stored.choice) };
  const tryTranslation = async () =>
    await tryPlan(await optionsFor(translation), commit, 'on the base, as in the workflow');
  const startMs = performance.now();
  const early = translation.services.length > guess.services.length ? await tryTranslation() : undefined;
  const timeoutMs = early?.score.passed
    ? 2 * Math.ceil(performance.now() - startMs) + GUESS_EXTRA_MS
    : Infinity;
  const first = await tryPlan(await optionsFor(guess), commit, 'on the base, as guessed', timeoutMs);
  const second = early ?? (mayMissTests(candidates, first.score) ? await tryTranslation() : undefined);
  const { choice, isFinal } = chooseByRuns(first.score, second?.score, stored?.choice);
  // A base that stays broken for several commits must not make its fallback final.
  const isStillBroken = stored?.only_for != null && choice.reason === 'translation_fails';
  await choices.write({ digest, choice, only_for: isFinal && !isStillBroken ? null : commit });
  return { rules: withChoice(rules, choice), run: (choice.uses === 'guess' ? first : second)?.run };
}

async function lookUp({ candidates }: CommitRules, choices: PlanChoices) {
  const { guess, translation = guess } = candidates;
  const choice = chooseWithoutRuns(candidates, choices.isIsolated);
  const digest = digestOfPlans(guess, translation);
  return { choice, digest, stored: choice.reason === 'undecided' ? await choices.read(digest) : null };
}

/** The outcomes are stored, so that the first change need not repeat them on its base. */
async function tryPlan(options: RunOptions, commit: string, label: string, timeoutMs: number = Infinity) {
  const { plan, repository } = options;
  const { checks } = plan;
  if (checks.every(({ isLinter }) => isLinter)) return { score: scoreRun([], NO_RUN, []) };
  await using resources = new AsyncDisposableStack();
  const folder = resources.adopt(join(options.folder, 'choice'), (path) => deleteFolder(path));
  const environment = resources.use(createEnvironment(options));
  const run = await runChecksAlone({ ...options, folder, environment }, { commit, checks, label, timeoutMs });
  options.signal.throwIfAborted();
  const hasEnded = run.outcomes.values().every(({ exitCode }) => exitCode !== null);
  if (hasEnded) await new StoredResults(options).storeBase(commit, run);
  return { run, score: scoreRun(checks, run, listUncovered(plan, await repository.paths(commit), run)) };
}
