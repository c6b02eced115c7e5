import { setTimeout as delay } from 'node:timers/promises';
import { WakeSignal } from '@whoosh/lifecycle';
import { quietLog } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { type DueRow, reconcileDue, type ReconcileDueDeps, type Reconciler } from './reconcile-due.ts';

function prepareRound(...taskIds: string[]) {
  const due = new Set(taskIds);
  const wake = new WakeSignal();
  const lock = { tryAcquire: async () => true };
  const deps = { wake, lock, clock: { now: () => 0 }, log: quietLog() } as ReconcileDueDeps;
  const store: Omit<Reconciler<DueRow>, 'reconcile'> = {
    due: async () => [...due].map((taskId) => ({ taskId, pullRequest: null, failures: 0, dueAt: 0 })),
    reconciled: async ({ taskId }) => void due.delete(taskId),
    failed: async () => expect.unreachable(),
    stuck: async () => expect.unreachable(),
  };
  const run = (reconcile: Reconciler<DueRow>['reconcile']) =>
    reconcileDue(deps, Object.assign(store, { reconcile }));
  return { due, wake, lock, store, run };
}

const noDatabase = () => Promise.reject(new Error('no database'));

test('a row that becomes due during a slow one is reconciled in the same round, and the slow one only once', async () => {
  const { due, wake, run } = prepareRound('slow');
  const started: string[] = [];
  const slow = Promise.withResolvers<null>();

  await run(async ({ taskId }) => {
    started.push(taskId);
    if (taskId === 'slow') due.add('later');
    else slow.resolve(null);
    wake.wake();
    return slow.promise;
  });

  expect([started, due.size]).toEqual([['slow', 'later'], 0]);
  expect(await wake.sleep(0), 'the next round begins at once').toBe(true);
});

test('a round whose query fails ends only after the row that is under way', async () => {
  const { due, wake, store, run } = prepareRound('slow');

  const round = run(async () => {
    store.due = noDatabase;
    wake.wake();
    return delay(20, null);
  });

  await expect(round).rejects.toThrow('no database');
  expect([...due]).toEqual([]);
});

test('a round that one row ends waits for the other one', async () => {
  const { due, store, run } = prepareRound('slow', 'failing');
  store.failed = noDatabase;

  const round = run(({ taskId }) => (taskId === 'slow' ? delay(20, null) : noDatabase()));

  await expect(round).rejects.toThrow('no database');
  expect([...due]).toEqual(['failing']);
});

test('a replica that has lost the lock starts no further row', async () => {
  const { due, lock, run } = prepareRound('1', '2', '3', '4', '5', '6');

  await run(async () => {
    lock.tryAcquire = async () => false;
    return null;
  });

  expect([...due]).toEqual(['5', '6']);
});
