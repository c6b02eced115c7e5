import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { DemoLimit } from './demo-limit.ts';

const MINUTE_MS = 60_000;

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Notes one step per minute, and returns whether the limit is reached. */
function play(limit: DemoLimit, steps: string): boolean {
  for (const step of steps) {
    limit.note(step);
    vi.advanceTimersByTime(MINUTE_MS);
  }
  return limit.signal.aborted;
}

test('a slow start and slow steps end no demo, but steps that repeat do', () => {
  using limit = new DemoLimit({}, 3 * MINUTE_MS);
  limit.begin();
  vi.advanceTimersByTime(20 * MINUTE_MS);
  expect([play(limit, 'aabbccddeef'), play(limit, 'ef'), limit.reason]).toEqual([
    false,
    true,
    'no progress for 180 s',
  ]);
});

test.each(['abcd', 'aaaa'])('an explicit deadline holds with the steps %s', (steps) => {
  using limit = new DemoLimit({ DEMO_DEADLINE_SECONDS: '300' }, 3 * MINUTE_MS);
  limit.begin();
  expect([play(limit, steps), play(limit, 'z'), limit.reason]).toEqual([
    false,
    true,
    'not done within 300 s',
  ]);
});

test('a deadline beyond the range of a timer does not end the demo at once', () => {
  using limit = new DemoLimit({ DEMO_DEADLINE_SECONDS: '99999999' }, MINUTE_MS);
  limit.begin();
  expect(play(limit, 'a')).toBe(false);
});

test.each(['0', '-1', '4m'])('the deadline %s is refused', (seconds) => {
  expect(() => new DemoLimit({ DEMO_DEADLINE_SECONDS: seconds }, MINUTE_MS)).toThrow('greater than 0');
});
