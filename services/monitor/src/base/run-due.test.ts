import { setImmediate as nextTurn } from 'node:timers/promises';
import { quietLog } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { runDue, type RunDueDeps } from './run-due.ts';

const deps = {
  lock: { tryAcquire: () => Promise.resolve(true) },
  clock: { now: () => 0 },
  log: quietLog(),
} as unknown as RunDueDeps;

/** Runs one round, and returns what has happened. The first letter of a row is its key, and the digit its duration. */
async function playRound(rows: readonly string[], failing?: string): Promise<string[]> {
  const due = new Set(rows);
  const steps: string[] = [];
  await runDue<string>(deps, {
    failure: 'row not handled',
    concurrentMax: 4,
    keyOf: (row) => row.charAt(0),
    due: () => Promise.resolve([...due]),
    async run(row) {
      steps.push(`${row} begins`);
      for (let turn = 0; turn < Number(row.charAt(1)); turn += 1) await nextTurn();
      due.delete(row);
      steps.push(`${row} ends`);
      if (row === failing) throw new Error('It fails.');
    },
  });
  return steps;
}

test('rows with the same key run once each and in turn, beside those of other keys', async () => {
  expect(await playRound(['a1', 'a2', 'b9'])).toEqual([
    'a1 begins',
    'b9 begins',
    'a1 ends',
    'a2 begins',
    'a2 ends',
    'b9 ends',
  ]);
});

test('after a failure, the other rows of its key wait for the next round', async () => {
  expect(await playRound(['a1', 'a2'], 'a1')).toEqual(['a1 begins', 'a1 ends']);
});
