/** What runs of the checks say about the failures of the default branch. */
import { proof, type upkeep } from '@whoosh/contracts';
import { countTests, isPass, type Outcome } from '../../checks/domain/outcome.ts';
import {
  hasFailure,
  isListed,
  listsAllPassed,
  namedFailures,
  SOURCES,
} from '../../proof/domain/runs/reported-tests.ts';

export type Outcomes = readonly (readonly [check: string, outcome: Outcome])[];

/** Whether the check has ended from outside, or has not begun. That is a failure only beside a commit on which it passes. */
export function isCutShort({ exitCode, gap, obstacle }: Outcome): boolean {
  return exitCode === null || gap === 'program' || obstacle?.cause === 'killed';
}

/** One entry for each check that fails in a way that is not known. */
export function newFailures(outcomes: Outcomes, known: readonly string[]): upkeep.FailingTests[] {
  return outcomes.flatMap(([check, outcome]) => {
    if (outcome.exitCode === 0 || outcome.exitCode === null) return [];
    const source = SOURCES.find((each) => namedFailures(outcome[each]).length > 0);
    const all = source === undefined ? [check] : namedFailures(outcome[source]);
    const tests = all.filter((name) => !known.includes(storedName(name))).slice(0, proof.PROOF_ITEMS_MAX);
    return tests.length === 0 ? [] : [{ check, tests, ...(source && { source }) }];
  });
}

export function storedName(name: string): string {
  return name.slice(0, proof.PROOF_ITEM_CHARACTERS_MAX).toWellFormed();
}

/** Returns why each check has neither passed nor failed. One without tests does not count when another has run some. */
export function describeUndecided(outcomes: Outcomes): string[] {
  const hasTests = outcomes.some(([, outcome]) => (countTests(outcome)?.passed ?? 0) > 0);
  return outcomes.flatMap(([check, outcome]) => {
    const { exitCode, gap, obstacle, isSkipped } = outcome;
    if (isCutShort(outcome))
      return `\`${check}\` has no result. ${obstacle?.text ?? 'A program is missing.'}`;
    if (exitCode !== 0 || isPass(outcome) || (gap === 'tests' && hasTests && !isSkipped)) return [];
    return gap === 'tests'
      ? `\`${check}\` runs no test.`
      : `\`${check}\` has the exit code 0, but not all of its tests have passed.`;
  });
}

/** A test that is only missing is not repaired: a broken build hides all tests, and a test can be skipped. */
export function repairedOf(outcomes: Outcomes, known: readonly string[]): string[] {
  const reports = outcomes.flatMap(([, outcome]) =>
    isCutShort(outcome) ? [] : SOURCES.flatMap((source) => outcome[source] ?? []),
  );
  // A runner that only counts its passed tests cannot show more than a whole run that passes.
  const isOnlyCounted =
    describeUndecided(outcomes).length === 0 &&
    outcomes.every(([, { exitCode }]) => exitCode === 0) &&
    outcomes.some(([, { inFiles, inOutput }]) => {
      const report = inFiles ?? inOutput;
      return report !== undefined && report.passed > 0 && !listsAllPassed(report);
    });
  return known.filter((name) => {
    const whole = outcomes.find(([check]) => storedName(check) === name);
    if (whole !== undefined) return isPass(whole[1]);
    if (reports.some((report) => hasFailure(report, name))) return false;
    return isOnlyCounted || reports.some((report) => isListed(report, name));
  });
}

/** Returns the part of a reported name that the source of the test has: without its file, class, suites and parameters. */
export function titleInSource(name: string): string {
  const last =
    name
      .replace(/(?<=\w)[[(].*$/, '')
      .split(/ [›>] |::|(?<=\w)#/)
      .at(-1) ?? name;
  return /^[\w.]+\.(\w{4,})$/.exec(last)?.[1] ?? last;
}

/** The tests with this result in all runs. One that an older commit does not have yet passes there. */
export function testsWith(
  result: 'passed' | 'failed',
  runs: readonly Outcome[],
  { tests, source }: upkeep.FailingTests,
): string[] {
  const resultOf = (run: Outcome, test: string) => {
    if (run.exitCode === null) return 'unknown';
    if (isPass(run) || (run.exitCode === 0 && run.gap === 'tests' && !run.isSkipped)) return 'passed';
    if (source === undefined) return run.exitCode === 0 ? 'unknown' : 'failed';
    const report = run[source];
    if (hasFailure(report, test)) return 'failed';
    if (isCutShort(run)) return 'unknown';
    const isWhole = report?.isComplete === true && report.failures.every(({ cause }) => cause === undefined);
    return report && (isListed(report, test) || (isWhole && report.passed > 0)) ? 'passed' : 'unknown';
  };
  return tests.filter((test) => runs.length > 0 && runs.every((run) => resultOf(run, test) === result));
}
