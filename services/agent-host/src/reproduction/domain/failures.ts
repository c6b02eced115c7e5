/** What runs of the checks say about the failures of the default branch. */
import { proof, type upkeep } from '@whoosh/contracts';
import { type Outcome } from '../../checks/domain/outcome.ts';
import { hasFailure, isListed, namedFailures, SOURCES } from '../../proof/domain/runs/reported-tests.ts';

export type Outcomes = readonly (readonly [check: string, outcome: Outcome])[];

function hasResult({ exitCode, gap }: Outcome): boolean {
  return exitCode !== null && gap !== 'program';
}

/** One entry for each check that fails in a way that is not known. */
export function newFailures(outcomes: Outcomes, known: readonly string[]): upkeep.FailingTests[] {
  return outcomes.flatMap(([check, outcome]) => {
    if (outcome.exitCode === 0 || !hasResult(outcome)) return [];
    const source = SOURCES.find((each) => namedFailures(outcome[each]).length > 0);
    const all = source === undefined ? [check] : namedFailures(outcome[source]);
    const tests = all.filter((name) => !known.includes(storedName(name))).slice(0, proof.PROOF_ITEMS_MAX);
    return tests.length === 0 ? [] : [{ check, tests, ...(source && { source }) }];
  });
}

export function storedName(name: string): string {
  return name.slice(0, proof.PROOF_ITEM_CHARACTERS_MAX).toWellFormed();
}

export function withoutResult(outcomes: Outcomes): string[] {
  return outcomes.flatMap(([check, outcome]) => (hasResult(outcome) ? [] : check));
}

/** A test that is only missing beside other failures is not repaired: a broken build hides all tests. */
export function repairedOf(outcomes: Outcomes, known: readonly string[]): string[] {
  const passes = (name: string, [check, outcome]: Outcomes[number]) =>
    check === name
      ? outcome.exitCode === 0
      : SOURCES.some((source) => {
          const report = outcome[source];
          return report !== undefined && isListed(report, name) && !hasFailure(report, name);
        });
  const isGreen = outcomes.every(([, { exitCode }]) => exitCode === 0);
  return known.filter((name) => isGreen || outcomes.some((each) => passes(name, each)));
}

/** The tests with this result in all runs. One that an older commit does not have yet passes there. */
export function testsWith(
  result: 'passed' | 'failed',
  runs: readonly Outcome[],
  { tests, source }: upkeep.FailingTests,
): string[] {
  const resultOf = (run: Outcome, test: string) => {
    if (!hasResult(run)) return 'unknown';
    if (run.exitCode === 0) return 'passed';
    if (source === undefined) return 'failed';
    const report = run[source];
    if (hasFailure(report, test)) return 'failed';
    const isWhole = report?.isComplete === true && report.failures.every(({ cause }) => cause === undefined);
    return report && (isListed(report, test) || (isWhole && report.passed > 0)) ? 'passed' : 'unknown';
  };
  return tests.filter((test) => runs.length > 0 && runs.every((run) => resultOf(run, test) === result));
}
