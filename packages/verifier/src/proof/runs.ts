/** The runs that a proof needs beyond those of the checks. */
import { type Check } from '@whoosh/repository-rules';
import { type Run } from '../checks/domain/outcome.ts';
import { neededFor } from '../checks/domain/static-checks.ts';
import { type CommitRun, type RunRequest, type Verifier } from '../checks/types.ts';
import { type Change } from './domain/change/change.ts';
import { CHOSEN_CHARACTERS_MAX } from './domain/change/choose-tests.ts';
import { type LoadableTests, withoutUnloadable } from './domain/change/loadable-tests.ts';
import { lacksCode } from './domain/runs/failure-causes.ts';
import { type Judgement } from './domain/runs/judge-check.ts';
import { type Candidate, judgeRepeats, type Result, resultsOf } from './domain/runs/repeats.ts';
import { commitEdits, type Commits } from './read-change.ts';

/** A proving test runs this often on the base and on the head, including its first run. */
export const RUNS_OF_A_PROOF = 3;
/** Each removal of what does not load can show further errors: an unused import, or the next missing name. */
const REDUCTIONS_MAX = 3;

export const ON_BASE = 'on the base with only the new tests (a failure is the proof)';
const AGAIN = { base: 'again on the base with the new tests', head: 'again with the change' };

export interface ProofOptions extends Verifier {
  readonly commits: Commits;
  readonly change: Change;
  /** Whether the base has none of the checks. */
  readonly areNew: boolean;
  /** The run of the checks with the change. */
  readonly head: CommitRun | undefined;
}

/** A proof in progress. `narrow` sets the optional fields. */
export interface Proving extends ProofOptions {
  readonly head: CommitRun;
  readonly testChecks: readonly Check[];
  /** Each run has only these tests. */
  readonly only?: readonly string[] | undefined;
  /** The repeats with the change, when the only test check has run them already. */
  readonly repeats?: readonly Run[];
  /** The tests of the change have not passed alone. */
  readonly needsAll?: boolean;
}

export interface TestedCommit extends LoadableTests {
  readonly commit: string;
  readonly run: CommitRun;
}

export function runOf({ outcomes, texts }: CommitRun, check: Check): Run | undefined {
  const outcome = outcomes.get(check);
  return outcome && { ...outcome, text: texts.get(check) ?? '' };
}

export function repeatRequest(
  side: keyof typeof AGAIN,
  request: Pick<RunRequest, 'commit' | 'checks' | 'only'>,
): RunRequest {
  return { ...request, times: RUNS_OF_A_PROOF - 1, label: AGAIN[side], repeatsFailure: side === 'base' };
}

/** Runs the tests on `from.base` with these edits. */
export async function runEdits(
  proving: Proving,
  from: Commits,
  tests: LoadableTests,
  label: string,
): Promise<TestedCommit> {
  const { repository, commits, checks, all, testChecks, head, only, background } = proving;
  const commit = await commitEdits(repository, from, tests.edits);
  const request = { commit, checks: neededFor(all, testChecks), only, label };
  return { ...tests, commit, run: commit === commits.head ? head : await checks.runOn(request, background) };
}

/** Runs the tests of a change without its other files. While some cannot be loaded, it runs the others again without them. */
export async function* runLoadable(
  proving: Proving,
  from: Commits,
  change: Change,
  label: string,
): AsyncGenerator<TestedCommit> {
  let tests: LoadableTests | undefined = { edits: change.edits, removed: [] };
  for (let count = 0; tests !== undefined && count <= REDUCTIONS_MAX; count += 1) {
    const tested: TestedCommit = await runEdits(
      proving,
      from,
      tests,
      count === 0 ? label : `${label}, without what does not load`,
    );
    yield tested;
    const output = [...tested.run.texts.values()].join('\n');
    tests = lacksCode(output) ? withoutUnloadable(change, tests, output) : undefined;
  }
}

/**
 * Repeats the tests that have failed on the base, on both sides, to rule out chance. Where the runner can choose them, they run alone. If a test is
 * missing then, or never has its expected result, that side runs again with all tests.
 *
 * @param tested the base with the tests of the change
 */
export async function repeatProof(
  proving: Proving,
  check: Check,
  first: Candidate,
  tested: string,
): Promise<Judgement> {
  const { commits, checks, all, head, background } = proving;
  const source = first.is === 'proven' ? first.source : undefined;
  const passingCode = head.outcomes.get(check)?.exitCode ?? 0;
  const resultsIn =
    (repeats: readonly Run[]) =>
    (test: string): Result[] =>
      repeats.length === 0 ? ['missing'] : resultsOf(repeats, test, source, passingCode);
  const runSide = async (
    side: keyof typeof AGAIN,
    only?: readonly string[],
  ): Promise<(test: string) => readonly Result[]> => {
    const [commit, expected] =
      side === 'base' ? [tested, 'failed' as const] : [commits.head, 'passed' as const];
    const request = repeatRequest(side, { commit, checks: neededFor(all, [check]), only });
    const results = resultsIn((await checks.runOn(request, background)).repeats);
    // A test can depend on those before it, and a runner can miss a chosen name.
    const needsAll =
      only &&
      first.tests.some((test) => results(test).includes('missing') || !results(test).includes(expected));
    return needsAll ? runSide(side) : results;
  };
  const canChoose =
    source !== undefined && !proving.needsAll && first.tests.join().length <= CHOSEN_CHARACTERS_MAX;
  const only = proving.only ?? (canChoose ? first.tests : undefined);
  // A failure for a name that the base lacks cannot be chance, so it needs no repeat.
  const onBase = first.is === 'proven' ? await runSide('base', only) : () => [];
  const onHead = proving.repeats ? resultsIn(proving.repeats) : await runSide('head', only);
  const flaky = head.flaky?.get(check);
  const hasFailedOnce = (test: string) =>
    flaky !== undefined && (source === undefined || flaky.includes(test));
  return judgeRepeats(first, (test) => ({
    base: onBase(test),
    head: hasFailedOnce(test) ? ['failed'] : onHead(test),
  }));
}
