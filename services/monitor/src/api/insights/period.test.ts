import { expect, test } from 'vitest';
import { choosePeriod } from './period.ts';

const NOW = Date.parse('2026-03-04T23:59:59Z');

test('a period ends today in UTC, and has one part per day', () => {
  expect(choosePeriod({ days: 2 }, NOW)).toEqual({
    from: '2026-03-03',
    to: '2026-03-04',
    interval: 'day',
    parts: [
      { from: '2026-03-03', to: '2026-03-03' },
      { from: '2026-03-04', to: '2026-03-04' },
    ],
  });
});

test.each([
  ['week', '2026-02-23..2026-03-01 2026-03-02..2026-03-04'],
  ['month', '2026-02-23..2026-02-28 2026-03-01..2026-03-04'],
] as const)('a %s is cut at the ends of the period', (interval, expected) => {
  const { parts } = choosePeriod({ days: 10, interval }, NOW);
  expect(parts.map(({ from, to }) => `${from}..${to}`).join(' ')).toBe(expected);
});

test('a long period gets a longer interval, and too many parts are refused', () => {
  expect([90, 3_000].map((days) => choosePeriod({ days }, NOW).interval)).toEqual(['week', 'month']);
  expect(() => choosePeriod({ days: 101, interval: 'day' }, NOW)).toThrow('a longer interval');
});
