import { WakeSignal } from '@whoosh/lifecycle';
import { expect, test } from 'vitest';
import { TestClock } from './test-clock.ts';
import { until } from './until.ts';

const MINUTE_MS = 60_000;

test('while a test waits, the sleep of a job ends at its time, and does not count as a wake-up', async () => {
  using clock = new TestClock();
  const beganAt = clock.now();
  let wasWoken: boolean | undefined;
  void clock
    .sleep(new WakeSignal(), MINUTE_MS, new AbortController().signal)
    .then((ended) => (wasWoken = ended));
  await until(() => wasWoken !== undefined);
  expect([wasWoken, clock.now() - beganAt >= MINUTE_MS]).toEqual([false, true]);
});

test('no time is skipped from the end of a sleep until the job sleeps again or stops', async () => {
  using clock = new TestClock();
  const [wake, stop] = [new WakeSignal(), new AbortController()];
  const first = clock.sleep(wake, MINUTE_MS, stop.signal);
  clock.advance(MINUTE_MS);
  await first;
  expect(clock.isIdle).toBe(false);
  const second = clock.sleep(wake, MINUTE_MS, stop.signal);
  expect(clock.isIdle).toBe(true);
  stop.abort();
  await second;
  expect(clock.isIdle).toBe(true);
});
