import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { WorkingTime } from './working-time.ts';

const MINUTE_MS = 60_000;
beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const work = (minutes: number) => () =>
  new Promise<void>((resolve) => void setTimeout(resolve, minutes * MINUTE_MS));

test('continues with the time of earlier rounds, and reports its own each minute and at the end', async () => {
  const reports: number[] = [];
  const time = await WorkingTime.open((ownMs) => {
    reports.push(ownMs);
    return Promise.resolve(100 * MINUTE_MS + ownMs);
  });
  expect(time.ms).toBe(100 * MINUTE_MS);
  for (const minutes of [2.5, 1]) {
    const working = time.measure(work(minutes));
    await vi.advanceTimersByTimeAsync(minutes * MINUTE_MS);
    await working;
  }
  expect(time.ms).toBe(103.5 * MINUTE_MS);
  expect(reports.map((ms) => ms / MINUTE_MS)).toEqual([0, 1, 2, 2.5, 3.5, 3.5]);
});

test('goes on counting while the orchestrator is unavailable', async () => {
  let isAvailable = true;
  const time = await WorkingTime.open((ownMs) =>
    isAvailable ? Promise.resolve(ownMs) : Promise.reject(new Error('unavailable')),
  );
  isAvailable = false;
  const working = time.measure(work(3));
  await vi.advanceTimersByTimeAsync(3 * MINUTE_MS);
  await working;
  expect(time.ms).toBe(3 * MINUTE_MS);
});
