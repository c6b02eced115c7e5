import { expect, test } from 'vitest';
import { cleanPauseMs } from './table-cleaner.ts';

test.each([
  [86_400_000, 600_000],
  [300_000, 30_000],
  [0, 1_000],
])('data that is kept for %i ms is cleaned every %i ms', (keptMs, pauseMs) => {
  expect(cleanPauseMs(keptMs)).toBe(pauseMs);
});
