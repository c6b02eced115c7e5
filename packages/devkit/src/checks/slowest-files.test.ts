import { expect, test } from 'vitest';
import { describeTimes } from './slowest-files.ts';

const file = (path: string, seconds: number, timeUse = {}) => ({
  path,
  seconds,
  timeUse,
  passed: 1,
  failed: 0,
  skipped: 0,
  hasFailed: false,
});

test('names the slowest files with their phases, and sums up each fixture over all files', () => {
  const files = [
    file('quick', 1, { NATS: { seconds: 1, count: 1 } }),
    file('slow', 20, {
      NATS: { seconds: 2, count: 4 },
      Gitea: { seconds: 3, count: 1 },
      waiting: { seconds: 9, count: 7 },
    }),
    file('pure', 4),
  ];
  expect(
    describeTimes(files, 2)
      .slice(3)
      .map((line) => line.trim().replaceAll(/ +/g, ' ')),
  ).toEqual([
    '20.0 5.0 9.0 6.0 slow',
    '4.0 0.0 0.0 4.0 pure',
    '25.0 6.0 9.0 10.0 all 3 files, which run side by side',
    'Starting: NATS 3 s (5 ×), Gitea 3 s (1 ×)',
  ]);
  expect(describeTimes([])).toEqual([]);
});
