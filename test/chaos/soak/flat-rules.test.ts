import { expect, test } from 'vitest';
import { type Series, trendOf } from './flat-rules.ts';

const MINUTE = 60_000;
const COUNT = 60;

/** One sample per minute for an hour. */
function series(kind: Series['kind'], valueAt: (minute: number) => number): Series {
  const samples = Array.from({ length: COUNT }, (_, minute) => ({
    atMs: minute * MINUTE,
    value: valueAt(minute),
  }));
  return { owner: 'monitor', kind, samples };
}

test.each<[string, Series, boolean]>([
  ['a constant value is flat', series('rss_mb', () => 100), true],
  ['a leak of 1 MB per minute is not flat', series('rss_mb', (minute) => 100 + minute), false],
  ['the waves of a garbage collector are flat', series('heap_mb', (minute) => 60 + (minute % 5) * 20), true],
  [
    'growth during the warm-up does not count',
    series('heap_mb', (minute) => Math.min(minute, 15) * 10),
    true,
  ],
  ['a single peak does not count', series('handles', (minute) => (minute === 50 ? 900 : 40)), true],
  ['a socket that leaks each minute is found', series('handles', (minute) => 40 + minute), false],
  ['a large process can vary more', series('rss_mb', (minute) => 1_000 + minute * 2), true],
  ['a growing backlog is not flat', series('backlog', (minute) => minute * 10), false],
  ['records can grow with the work', series('records_mb', (minute) => minute * 0.05), true],
  ['records that grow faster than the work are found', series('records_mb', (minute) => minute * 0.2), false],
  ['a table that is cleaned is flat', series('rows', (minute) => 500 + (minute % 3) * 100), true],
  ['a table that is never cleaned is found', series('rows', (minute) => minute * 5), false],
  ['a stream without an age limit is found', series('stream_mb', (minute) => minute * 0.1), false],
  ['checkouts that are never deleted are found', series('checkouts', (minute) => minute * 4), false],
])('%s', (_name, given, isFlat) => {
  expect(trendOf(given).isFlat).toBe(isFlat);
});

test('a run that is too short proves nothing', () => {
  const { samples, ...rest } = series('rss_mb', () => 100);
  expect(trendOf({ ...rest, samples: samples.slice(0, 8) }).isFlat).toBe(false);
});

test('the growth is the one along the slope after the warm-up', () => {
  const { growth, median, limit } = trendOf(series('handles', (minute) => 100 + minute / 2));
  expect([Math.round(growth), Math.round(median), Math.round(limit)]).toEqual([21, 120, 15]);
});
