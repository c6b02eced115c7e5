/** Limits the runs of a proof to the tests of the change. */
import { type Check } from '@whoosh/repository-rules';
import { SOURCES, hasFailure, namedFailures } from '../checks/domain/report-queries.ts';
import { neededFor } from '../checks/domain/static-checks.ts';
import { type CommitRun, type RunRequest } from '../checks/types.ts';
import { chooseNewTests } from './domain/change/choose-tests.ts';
import { passAlone, testsOfChange } from './domain/runs/chosen-runs.ts';
import { isNameOf } from './domain/runs/reported-tests.ts';
import { commitEdits } from './read-change.ts';
import { ON_BASE, type Proving, repeatRequest } from './runs.ts';

/**
 * A proof needs several runs, and a whole suite can take long. If exactly one check has reported the tests of the change, they run alone on the head.
 * If they pass, the returned proof has only that check and these tests, and those runs count as its repeats on the head. Otherwise the proof keeps
 * all tests, because a test can depend on those before it.
 */
export async function narrow(proving: Proving, base: CommitRun['outcomes'] | undefined): Promise<Proving> {
  const { repository, commits, change, checks, all, testChecks, head, background } = proving;
  const choice = chooseNewTests(change);
  if (choice === undefined) return proving;
  const found = testChecks.map((check) => {
    const whole = head.outcomes.get(check);
    return { check, whole, names: whole && testsOfChange(choice, whole, base?.get(check)) };
  });
  const [first, ...others] = found.filter(({ names }) => names !== undefined && names.length > 0);
  if (first?.whole === undefined || first.names === undefined || others.length > 0) return proving;
  const { check, whole, names } = first;
  // Another check can run the tests that this one does not.
  const isComplete = change.tests.every(
    (test) => test.skips > 0 || names.some((name) => isNameOf(name, test)),
  );
  if (!isComplete && testChecks.length > 1) return proving;
  const request = { commit: commits.head, checks: neededFor(all, [check]), only: choice.names };
  const onBase = { ...request, commit: await commitEdits(repository, commits, change.edits), label: ON_BASE };
  // Each run has its own setup and build, so the next one begins while this one is under way. The longer one on the base comes first.
  const expect = (...requests: readonly RunRequest[]): void => {
    for (const each of onBase.commit === commits.head ? [] : requests) checks.expect(each);
  };
  expect(repeatRequest('head', request), repeatRequest('base', onBase));
  const alone = await checks.runOn(repeatRequest('head', request), background);
  const { repeats } = alone;
  if (!passAlone(names, whole, repeats)) {
    const hasFailed = repeats.some(
      (run) =>
        run.exitCode === null ||
        SOURCES.some((source) => names.some((name) => hasFailure(run[source], name))),
    );
    return { ...proving, needsAll: hasFailed };
  }
  expect(onBase, repeatRequest('base', onBase));
  return {
    ...proving,
    testChecks: [check],
    head: withFlaky(alone, head, check),
    only: choice.names,
    repeats,
  };
}

/** A test that fails in one of the runs with the change is flaky. The run with the fewest failures stands for them. */
function withFlaky(alone: CommitRun, whole: CommitRun, check: Check): CommitRun {
  const failures = alone.repeats.map((run) => namedFailures(run.inFiles ?? run.inOutput));
  const fewest = Math.min(...failures.map(({ length }) => length));
  const best = alone.repeats[failures.findIndex(({ length }) => length === fewest)];
  const flaky = whole.flaky?.get(check) ?? (failures.flat().length > 0 ? [] : undefined);
  return {
    ...alone,
    ...(best && { outcomes: new Map([[check, best]]), texts: new Map([[check, best.text]]) }),
    ...(flaky && { flaky: new Map([[check, [...new Set([...flaky, ...failures.flat()])]]]) }),
  };
}
