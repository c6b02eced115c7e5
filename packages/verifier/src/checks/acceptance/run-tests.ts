/** Runs the acceptance tests of a project in the checkout of the checks, after them. So no test can spoil a check. */
import { relative } from 'node:path';
import { type acceptance } from '@whoosh/contracts';
import { isPlanFile } from '@whoosh/repository-rules/plans';
import { pathList } from '@whoosh/stdx';
import { type Progress, rememberUntrackedFiles, type ReusableCheckout } from '@whoosh/workspace';
import { outcomeOf } from '../domain/outcome.ts';
import { describeStepWithOutput, findBlockingStep } from '../domain/preparation.ts';
import { printedFolders } from '../run-check.ts';
import { criterionResults, outcomeOfTest, type TestOutcome } from './domain/results.ts';

const MINUTE_MS = 60_000;
/** The limit of each command also applies, if it is lower. */
const TEST_MINUTES_MAX = 5;
/** After this time, no further test starts. */
const ALL_TESTS_MINUTES_MAX = 30;

/** Call this function directly after the preparation. The result runs the tests, on the files as they are now. */
export async function prepareTests(
  order: acceptance.AcceptanceOrder,
  checkout: ReusableCheckout,
  report: (progress: Progress) => void,
): Promise<() => Promise<acceptance.CriterionResult[]>> {
  const { workspace, home, tracked } = checkout;
  const obstacle = findObstacle(checkout);
  if (obstacle !== undefined) return () => Promise.resolve(criterionResults(order, [], obstacle));
  const untracked = await rememberUntrackedFiles(workspace, home);
  const failedSteps = workspace.steps.filter(({ status }) => status === 'failed').map(describeStepWithOutput);
  return async () => {
    const outcomes: TestOutcome[] = [];
    const endMs = performance.now() + ALL_TESTS_MINUTES_MAX * MINUTE_MS;
    for (const test of order.tests) {
      if (performance.now() > endMs) break;
      if (outcomes.some(({ criterion, status }) => criterion === test.criterion && status === 'failed'))
        continue;
      // The tests also run without the checks, so they must not depend on what a check has built.
      const left = await untracked.restore(() => outcomes.length > 0);
      const name = `criterion ${test.criterion}`;
      report({ state: 'executing', step: 'checks', notes: `tests the ${name}` });
      const result = await workspace.run(name, test.run, { timeoutMs: TEST_MINUTES_MAX * MINUTE_MS });
      const paths = left.map((path) => relative(workspace.checkout, path));
      const notes = paths.length === 0 ? [] : [`An earlier command has changed ${pathList(paths)}.`];
      const finished = { ...result, line: test.run, isChain: false, reports: [] };
      const outcome = outcomeOf({ ...finished, ...printedFolders(checkout) });
      outcomes.push(outcomeOfTest(test, outcome, [...failedSteps, ...notes]));
      await tracked.restore();
    }
    const reason = `The tests before it took more than ${ALL_TESTS_MINUTES_MAX} minutes.`;
    return criterionResults(order, outcomes, reason);
  };
}

function findObstacle({ workspace: { steps }, tracked }: ReusableCheckout): string | undefined {
  const blocking = findBlockingStep(steps.filter(({ status }) => status === 'failed'));
  if (blocking !== undefined) return describeStepWithOutput(blocking);
  const changed = tracked.prepared.filter(isPlanFile);
  if (changed.length === 0) return undefined;
  return `\`install\` or \`setup\` has changed ${pathList(changed)}. The files of a plan must stay as they are.`;
}
