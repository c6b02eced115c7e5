import { expect, test } from 'vitest';
import { hasTimeGap } from './time-gap.ts';

const HOUR_MS = 3_600_000;

test.each([
  ['after half a second', 500, 0, false],
  ['after a slow check', 9_000, 0, false],
  ['when a time server has corrected the clock', 500, -800, false],
  ['when the clock was set forward', 500, HOUR_MS, true],
  ['when the clock was set back', 500, -HOUR_MS, true],
  ['when the machine has slept, and its monotonic clock with it', 500, 60_000, true],
  ['when the process was stopped for a minute', 60_000, 0, true],
])('%s: %s ms later, with the clocks %s ms further apart', (_when, laterMs, apartMs, expected) => {
  const last = { monotonicMs: 7_000, offsetMs: 1_700_000_000_000 };
  const now = { monotonicMs: last.monotonicMs + laterMs, offsetMs: last.offsetMs + apartMs };
  expect(hasTimeGap(last, now)).toBe(expected);
});
