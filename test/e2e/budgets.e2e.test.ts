/** Counts that depend little on the speed of the machine. Raise a budget only for work that is worth it. `make counts` prints the details. */
import { expect, test } from 'vitest';
import { type Counts, KINDS } from '../counts/counted-whoosh.ts';
import { describeCounts, measureCosts, total } from '../counts/task-costs.ts';

type Budgets = Record<(typeof KINDS)[number], number>;

/** About a third above the usual counts, because a poll or a repeated check can fall into a task. */
const PER_TASK: Budgets = {
  statements: 750,
  commits: 165,
  events: 38,
  calls: 55,
  /** A promise of the product. The usual count is 54. A busy machine reads the issue and the settings more often. */
  giteaRequests: 60,
  gitProcesses: 50,
};
/** With one repository and no open work. A job that runs once in the short measurement weighs four times. */
const PER_IDLE_MINUTE: Budgets = {
  statements: 1_200,
  commits: 150,
  events: 0,
  /** Every 15 s, the inboxes make 12 calls to find lost events. */
  calls: 60,
  giteaRequests: 120,
  gitProcesses: 0,
};

function expectWithin(budgets: Budgets, counts: Counts, factor: number): void {
  for (const kind of KINDS) {
    const details = describeCounts({ [kind]: counts[kind] }, factor);
    expect.soft(total(counts[kind]) * factor, details).toBeLessThanOrEqual(budgets[kind]);
  }
}

test('a task and an idle minute stay within their budgets', async () => {
  const { perTask, perIdleSecond } = await measureCosts({ tasks: 2, atOnce: 1, idleSeconds: 15 });
  // A counter that sees nothing would keep every budget.
  expect(KINDS.filter((kind) => !(total(perTask[kind]) >= 1))).toEqual([]);
  expectWithin(PER_TASK, perTask, 1);
  expectWithin(PER_IDLE_MINUTE, perIdleSecond, 60);
});
