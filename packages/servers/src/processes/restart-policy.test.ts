import { expect, test } from 'vitest';
import { nextRestart, restartPolicy } from './restart-policy.ts';

test('doubles the delay up to the maximum, and goes on restarting a process that was ready', () => {
  const restarts = [0, 1, 2, 5, 6, 5_000].map((attempt) =>
    nextRestart(restartPolicy, { attempt, ranMs: 100, wasReady: true }),
  );
  expect(restarts.map((restart) => restart.again && restart.delayMs)).toEqual([
    250, 500, 1_000, 8_000, 15_000, 15_000,
  ]);
});

test('forgets earlier restarts after a long run', () => {
  const after = (ranMs: number) => nextRestart(restartPolicy, { attempt: 6, ranMs, wasReady: true });
  expect(after(60_000)).toEqual({ again: true, attempt: 1, delayMs: 250 });
  expect(after(59_999)).toEqual({ again: true, attempt: 7, delayMs: 15_000 });
});

test('restarts a process that was never ready fewer times', () => {
  const at = (attempt: number) => nextRestart(restartPolicy, { attempt, ranMs: 100, wasReady: false }).again;
  expect([at(0), at(1), at(2)]).toEqual([true, true, false]);
});
