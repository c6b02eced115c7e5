/** The one judgement of a run. Checks, proofs, reproductions, bisections and acceptance tests all decide on these codes. */
import { countTests, type Outcome } from './outcome.ts';
import { hasFailure, isListed, listsAllPassed, type Source } from './report-queries.ts';

export type RunVerdict =
  /** The exit code is 0. A known runner has also come to its end, with passed tests and no failed one. */
  | 'passed'
  | 'failed'
  /** The exit code is 0, although a test has failed or has ended the runner. `| tee log` and `|| true` do that. */
  | 'hidden_failure'
  | 'no_tests'
  | 'all_skipped'
  /** A time limit or a signal has ended the run, or a program is missing. */
  | 'cut_short';

/** An `absent` test is missing from a run that would have shown it: it does not exist on that commit, or it is skipped. */
export type TestVerdict = 'passed' | 'failed' | 'absent' | 'unknown';

export function judgeRun(run: Outcome): RunVerdict {
  const { exitCode, gap, obstacle, isSkipped } = run;
  if (exitCode === null || gap === 'program' || obstacle?.cause === 'killed') return 'cut_short';
  if (exitCode !== 0) return 'failed';
  if (countTests(run)?.failed) return 'hidden_failure';
  if (gap === 'tests') return isSkipped ? 'all_skipped' : 'no_tests';
  return gap === undefined ? 'passed' : 'hidden_failure';
}

export function isPass(run: Outcome): boolean {
  return judgeRun(run) === 'passed';
}

/** More failures suggest that the environment lacks something. */
const PASSES_PER_FAILURE_MIN = 4;
/** A small suite may have this many all the same, while most of its tests pass. */
const FEW_FAILURES = 2;

export function passesNearlyAll(run: Outcome): boolean {
  const { passed = 0, failed = 0 } = countTests(run) ?? {};
  const areFew = failed < passed && (failed <= FEW_FAILURES || passed >= PASSES_PER_FAILURE_MIN * failed);
  return isPass(run) || (run.gap === undefined && failed > 0 && areFew);
}

export function isCutShort(run: Outcome): boolean {
  return judgeRun(run) === 'cut_short';
}

export function hasNoTests(run: Outcome): boolean {
  return ['no_tests', 'all_skipped'].includes(judgeRun(run));
}

/**
 * Judges one test of a run. A report that names the test decides. A runner that names only its failures shows a pass by coming to its end
 * without one for this test or its file.
 *
 * @param source the report that names the test. Without one, the exit code of the whole run decides
 * @param passingCode the exit code when only known failures happen
 */
export function judgeTestInRun(
  run: Outcome,
  name: string,
  source: Source | undefined,
  passingCode: number | null = 0,
): TestVerdict {
  const verdict = judgeRun(run);
  if (run.exitCode === null || verdict === 'all_skipped') return 'unknown';
  if (verdict === 'no_tests') return 'absent';
  if (source === undefined) {
    if (verdict === 'hidden_failure') return 'unknown';
    return run.exitCode === passingCode ? 'passed' : 'failed';
  }
  const report = run[source];
  if (hasFailure(report, name)) return 'failed';
  if (report !== undefined && isListed(report, name)) return 'passed';
  if (!report?.passed) return verdict === 'passed' ? 'absent' : 'unknown';
  if (verdict === 'cut_short' || !(report.isComplete || verdict === 'passed')) return 'unknown';
  const unloaded = report.failures.filter(({ cause }) => cause !== undefined);
  if (listsAllPassed(report)) return unloaded.length === 0 ? 'absent' : 'unknown';
  return unloaded.some((file) => name.startsWith(file.name)) ? 'unknown' : 'passed';
}

export function hasPassed(run: {
  readonly missing: readonly string[];
  readonly outcomes: ReadonlyMap<unknown, Outcome>;
}): boolean {
  return run.missing.length === 0 && run.outcomes.values().every((each) => isPass(each) || hasNoTests(each));
}
