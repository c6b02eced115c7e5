/** Verifies the work in a checkout on this machine, as a pull request with that work would be verified. */
import { type proof, type untested, type work } from '@whoosh/contracts';
import { type OpenAnswer, type RunRecord } from '@whoosh/contracts/verification';
import {
  chooseWithoutRuns,
  type ChosenPlan,
  offerTranslation,
  planWarnings,
  proposedRulesFile,
  RULES_FILE,
  WORKFLOW_FOLDERS,
} from '@whoosh/repository-rules';
import { pathList } from '@whoosh/stdx';
import {
  type CommitRules,
  InvalidInput,
  openLocalRepository,
  planOfChange,
  readCommitRules,
  rulesWithFile,
  type UserCheckout,
  WorkspaceError,
  withChoice,
} from '@whoosh/workspace';
import { type Repository } from '@whoosh/workspace/git';
import { judgeAlone } from '../checks/domain/judge-alone.ts';
import { findBlockingStep } from '../checks/domain/preparation.ts';
import { type Verifier } from '../checks/types.ts';
import { listUncovered } from '../checks/uncovered-code.ts';
import { findUntested } from '../untested/find-untested.ts';
import { openVerifier, type VerifierOptions, verifyChange } from '../verify.ts';
import { chooseCommits, type ChosenCommits, type WantedCommits } from './choose-commits.ts';
import { findBlamed, findGap, isGuessBetter } from '../choice/domain/fallback.ts';
import { describeResult } from '../choice/domain/score.ts';

/** What is about to be verified. Without a change, `base` is undefined. */
export type Subject = ChosenCommits & ChosenPlan;

export interface CheckoutEvidence extends Subject {
  readonly checks: readonly work.CheckResult[];
  /** Null without a change. */
  readonly proof: proof.Proof | null | undefined;
  readonly untested?: untested.UntestedChanges | undefined;
  readonly runs: readonly RunRecord[];
  readonly open?: readonly OpenAnswer[];
}

export interface CheckoutOptions
  extends
    WantedCommits,
    Pick<
      VerifierOptions,
      'isolation' | 'cache' | 'slots' | 'folder' | 'run' | 'timeoutMs' | 'transcript' | 'signal' | 'log'
    > {
  /** Whether to search for changes that no test needs. The default is in `.whoosh.yaml`. */
  readonly untested?: boolean | undefined;
  /** Is called before any code of the repository runs, and again before a fallback to the guess. */
  readonly onStart: (subject: Subject) => void;
  readonly onAnswer?: (evidence: CheckoutEvidence) => void;
}

/**
 * The rules are those of the change, so that a person can try them before a commit. All else follows a pull request: the files of the base
 * decide what is recognised, and only the base's install is cached. When nothing but the rules differs from the base, the checks run once,
 * and no failure is excused.
 */
export async function verifyCheckout(
  checkout: UserCheckout,
  options: CheckoutOptions,
): Promise<CheckoutEvidence> {
  const opened = await openSubject(checkout, options);
  const { rules } = opened;
  const verify = (choice: Subject['choice']) =>
    verifyWith({ ...opened, rules: withChoice(rules, choice) }, options);
  const plain = chooseWithoutRuns(rules.candidates, options.isolation.isConfined);
  if (plain.reason !== 'undecided') return await verify(plain);
  const translated = await verify({ uses: 'workflow', reason: 'first_choice' });
  const finding = findGap(translated);
  if (finding === undefined || rules.candidates.guess.checks.every(({ isLinter }) => isLinter))
    return translated;
  const guessed = await verify({ uses: 'guess', reason: 'translation_fails', finding });
  if (isGuessBetter(guessed, translated)) return guessed;
  const blamed = findBlamed(guessed);
  const notice = `These results are those of the workflow's steps. WHOOSH has also tried the guessed steps, which were no better. ${blamed ? describeResult(blamed) : (findGap(guessed) ?? '')}`;
  return { ...translated, notices: [...translated.notices, notice.trim()] };
}

/** Returns the text of a `.whoosh.yaml` with the translation of the workflows, or else with the guess. No code of the repository runs. */
export async function proposeForCheckout(checkout: UserCheckout, options: OpenOptions): Promise<string> {
  const { rules, local } = await openSubject(checkout, options);
  const { candidates, source, commit } = rules;
  const { guess, translation = guess, leftOut } = candidates;
  const proposed = proposedRulesFile(source, translation, leftOut);
  if (proposed === undefined && translation.checks.some(({ isGuessed }) => isGuessed))
    throw new WorkspaceError(`The steps do not fit into \`${RULES_FILE}\`. \`whoosh prove\` lists them.`);
  if (proposed === undefined) return source ?? '# WHOOSH has found no steps.\n';
  const uncovered = listUncovered(translation, await local.repository.paths(commit), {
    outcomes: new Map(),
    texts: new Map(),
  });
  const warning = `# These checks will count for the whole repository, although they may not cover ${pathList(uncovered).replaceAll(/\s/g, ' ')}.\n`;
  return uncovered.length === 0 ? proposed : proposed + warning;
}

type OpenOptions = WantedCommits & Parameters<typeof openLocalRepository>[1];

async function openSubject(checkout: UserCheckout, options: OpenOptions) {
  const local = await openLocalRepository(checkout, options);
  const { repository } = local;
  const chosen = await chooseCommits(checkout, repository, options);
  const { head } = chosen;
  const own = await readCommitRules(repository, head);
  if (typeof own === 'string') throw new InvalidInput(`\`${RULES_FILE}\` is invalid: ${own}.`);
  const changed = (await repository.changes(chosen.base?.commit ?? head, head)).map(({ path }) => path);
  const base = changed.some((path) => path !== RULES_FILE) ? chosen.base : undefined;
  const rules = base
    ? { ...(await rulesWithFile(repository, base.commit, own.file)), source: own.source }
    : own;
  const hasNewWorkflow =
    own.candidates.translation &&
    changed.some((path) => WORKFLOW_FOLDERS.some((folder) => path.startsWith(folder)));
  const notices = [
    ...chosen.notices,
    ...ruleNotices(own, base !== undefined && changed.includes(RULES_FILE)),
    ...(hasNewWorkflow ? ['The change edits a workflow. WHOOSH reads only those of the base.'] : []),
  ];
  return { checkout, local, rules, commits: { ...chosen, base, notices } };
}

async function verifyWith(
  { checkout, local, rules, commits }: Awaited<ReturnType<typeof openSubject>>,
  options: CheckoutOptions,
): Promise<CheckoutEvidence> {
  const { repository } = local;
  const { head, base } = commits;
  const plan = await planOfChange(repository, head, rules, false);
  const areNew = plan !== rules.plan;
  const offer = offerTranslation(rules, 'whoosh prove --plan');
  const notices = [...commits.notices, ...planWarnings(rules), ...(offer === undefined ? [] : [offer])];
  const subject = { ...commits, candidates: rules.candidates, choice: rules.choice, plan, notices };
  options.onStart(subject);
  await using verifier = openVerifier({
    ...options,
    ...local,
    plan,
    repositoryKey: checkout.gitFolder,
    defaultBranch: areNew ? undefined : { commit: base?.commit ?? head, plan },
    timeoutMs: (rules.file.limits.turn_minutes ?? 0) * 60_000 || options.timeoutMs,
    report: () => undefined,
  });
  const found = base
    ? await checkChange(verifier, { base: base.commit, head, areNew }, rules.file, options.untested)
    : { ...(await checkAlone(verifier, subject)), proof: null };
  return { ...subject, ...found, runs: [], notices: [...notices, ...found.notices] };
}

async function checkChange(
  verifier: Verifier,
  change: { readonly base: string; readonly head: string; readonly areNew: boolean },
  { untested_changes: mode, untested_minutes: minutes }: CommitRules['file'],
  isAsked: boolean | undefined,
): Promise<Pick<CheckoutEvidence, 'checks' | 'proof' | 'untested' | 'notices'>> {
  const title = await readTitle(verifier.repository, change.base, change.head);
  const { run, untested: planned, ...found } = await verifyChange(verifier, { ...change, proof: { title } });
  if (!(isAsked ?? mode !== 'off')) return found;
  const without = (reason: string) =>
    isAsked ? { ...found, notices: [...found.notices, `No search for untested changes: ${reason}.`] } : found;
  if (found.checks.some(({ status }) => status === 'failed')) return without('a check has failed');
  const limitMs = minutes && minutes * 60_000;
  const request = { ...change, run, suiteMs: run?.durationMs, stable: found.proof?.tests, limitMs };
  const result = planned === 'needs_runs' ? await findUntested(verifier, request) : planned;
  return result
    ? { ...found, untested: result }
    : without('it needs tests that run, and changed code that is no refactoring');
}

/** The subject of the first commit stands for the title of a pull request. It tells whether the change is a bug fix. */
async function readTitle(repository: Repository, base: string, head: string): Promise<string> {
  return (
    (await repository.line(['log', '--no-merges', '--format=%s', `${base}..${head}`])).split('\n').at(-1) ??
    ''
  );
}

function ruleNotices({ plan: { secrets, image }, notices }: CommitRules, hasChanged: boolean): string[] {
  return [
    ...notices,
    ...(hasChanged
      ? [`This run uses your changed \`${RULES_FILE}\`. A pull request uses that of its base.`]
      : []),
    ...(secrets.length > 0 ? [`The install runs without the secrets ${pathList(secrets)}.`] : []),
    ...(image === undefined ? [] : [`The checks run on this machine, and not in the image \`${image}\`.`]),
  ];
}

async function checkAlone(
  { checks, all, background, repository }: Verifier,
  { head, plan }: Subject,
): Promise<Pick<CheckoutEvidence, 'checks' | 'notices'>> {
  const run = await checks.runOn({ commit: head, checks: all }, background);
  const step = findBlockingStep(run.failedSteps);
  if (step !== undefined) {
    const { name, exitCode, output } = step;
    const note = `This step has failed, so no check has run. It runs: ${step.run}`;
    return {
      checks: [{ name, status: 'could_not_run', cause: 'preparation', exit_code: exitCode, output, note }],
      notices: [],
    };
  }
  const results = all.map((check) => judgeAlone(check, run.outcomes.get(check), run.missing, undefined));
  const uncovered = listUncovered(plan, await repository.paths(head), run).map((name): work.CheckResult => ({
    name,
    status: 'could_not_run',
    cause: 'uncovered',
    exit_code: null,
    output: '',
  }));
  return { checks: [...results.map(withoutExcuse), ...uncovered], notices: run.missing };
}

/** A check in which nothing passes has failed on this commit, unless the environment explains that. */
function withoutExcuse(result: work.CheckResult): work.CheckResult {
  if (result.cause !== 'nothing_passes' || !result.exit_code) return result;
  return {
    ...result,
    status: 'failed',
    cause: undefined,
    note: 'While nothing passes here, a pull request on this commit is "not checked".',
  };
}
