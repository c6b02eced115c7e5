import { expect, test } from 'vitest';
import { nextRestart, restartPolicy } from './restart-policy.ts';

test('doubles the delay up to the maximum, and then stops restarting', () => {
  const delays: number[] = [];
  let attempt = 0;
  for (;;) {
    const restart = nextRestart(restartPolicy, { attempt, ranMs: 100, wasReady: true });
    if (!restart.again) break;
    attempt = restart.attempt;
    delays.push(restart.delayMs);
  }
  expect(delays).toEqual([250, 500, 1_000, 2_000, 4_000, 8_000]);
});

test('forgets earlier restarts after a long run', () => {
  const last = restartPolicy.restartsMax;
  expect(nextRestart(restartPolicy, { attempt: last, ranMs: 60_000, wasReady: true })).toEqual({
    again: true,
    attempt: 1,
    delayMs: 250,
  });
  expect(nextRestart(restartPolicy, { attempt: last, ranMs: 59_999, wasReady: true })).toEqual({
    again: false,
  });
});

test('restarts a process that was never ready fewer times', () => {
  const at = (attempt: number) => nextRestart(restartPolicy, { attempt, ranMs: 100, wasReady: false }).again;
  expect([at(0), at(1), at(2)]).toEqual([true, true, false]);
});
