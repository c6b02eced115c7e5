import { expect, test } from 'vitest';
import { OPEN_INTERVAL_MS } from './domain/planned-time.ts';
import { RECHECK_PAUSE_MS, withRecheckBudget } from './recheck-budget.ts';

const HOUR_MS = 3_600_000;

/** Rows that were all reconciled at the time 0, and that ask for the next reconciliation after `waitMs`. */
async function openRows(count: number, waitMs = OPEN_INTERVAL_MS) {
  let now = 0;
  const planned = new Map(Array.from({ length: count }, (_, index) => [`task-${index}`, 0]));
  const reconciled: string[] = [];
  const reconcile = withRecheckBudget(
    async ({ taskId }) => (reconciled.push(taskId), now + waitMs),
    { now: () => now },
    () => now,
  );
  /** Returns the rows that were reconciled meanwhile. */
  const pass = async (ms: number): Promise<string[]> => {
    for (const end = now + ms; now < end; now += 1_000)
      for (const [taskId, dueAt] of planned) {
        if (dueAt > now) continue;
        const nextAt = (await reconcile({ taskId, dueAt, pullRequest: 1, failures: 0 })) ?? Infinity;
        expect(nextAt - now).toBeLessThanOrEqual(OPEN_INTERVAL_MS);
        planned.set(taskId, nextAt);
      }
    return reconciled.splice(0);
  };
  await pass(1_000);
  return { pass, hint: (taskId: string) => planned.set(taskId, now) };
}

test('200 rows share the budget, and each gets its turn', async () => {
  const reconciled = await (await openRows(200)).pass(HOUR_MS);

  expect(reconciled.length).toBeLessThanOrEqual(HOUR_MS / RECHECK_PAUSE_MS);
  const counts = Map.groupBy(reconciled, (id) => id)
    .values()
    .map(({ length }) => length)
    .toArray();
  expect([counts.length, Math.min(...counts), Math.max(...counts)]).toEqual([200, 3, 4]);
});

test('20 rows are each reconciled every 5 minutes', async () => {
  const { pass } = await openRows(20);
  await pass(2 * OPEN_INTERVAL_MS);

  expect(await pass(HOUR_MS)).toHaveLength((20 * HOUR_MS) / OPEN_INTERVAL_MS);
});

test('a hint reconciles a row at once, also while it waits for its turn', async () => {
  const { pass, hint } = await openRows(200);
  await pass(OPEN_INTERVAL_MS + 1_000);

  hint('task-199');

  expect(await pass(1_000)).toEqual(['task-199']);
});

test('shorter waits need no turn', async () => {
  expect(await (await openRows(200, 10_000)).pass(10_000)).toHaveLength(200);
});
