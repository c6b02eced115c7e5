import { WakeSignal } from '@whoosh/lifecycle';
import { quietLog } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { type DueRow, reconcileDue, type ReconcileDueDeps, type Reconciler } from './reconcile-due.ts';

test('a row that becomes due during a slow one is reconciled in the same round, and the slow one only once', async () => {
  const due = new Set(['slow']);
  const started: string[] = [];
  const wake = new WakeSignal();
  const slow = Promise.withResolvers<null>();
  const reconciler: Reconciler<DueRow> = {
    due: async () => [...due].map((taskId) => ({ taskId, pullRequest: null, failures: 0, dueAt: 0 })),
    async reconcile({ taskId }) {
      started.push(taskId);
      if (taskId === 'slow') due.add('later');
      else slow.resolve(null);
      wake.wake();
      return slow.promise;
    },
    reconciled: async ({ taskId }) => void due.delete(taskId),
    failed: async () => expect.unreachable(),
    stuck: async () => expect.unreachable(),
  };
  const deps = { wake, lock: { tryAcquire: async () => true }, clock: { now: () => 0 }, log: quietLog() };

  await reconcileDue(deps as ReconcileDueDeps, reconciler);

  expect([started, due.size]).toEqual([['slow', 'later'], 0]);
  expect(await wake.sleep(0), 'the next round begins at once').toBe(true);
});
