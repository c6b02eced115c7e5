import { expect, test } from 'vitest';
import { CELL } from './inline-text.ts';
import { describeUntested } from './untested-text.ts';

const NOTHING = { needed: 0, not_needed: 0, unknown: 0, not_tried: 0, places: [] };

test('a search that has decided nothing does not say that tests need nothing', () => {
  expect(describeUntested({ ...NOTHING, not_tried: 2 }, CELL)).toEqual([
    'No result for 2 changes (2 not tried in the time limit)',
  ]);
});

test('a skipped test hides no place, and its name stays in its cell', () => {
  const places = [{ path: 'a.js', line: 2, end_line: 2, kind: 'branch' as const, code: 'if (a)' }];
  const found = { ...NOTHING, needed: 1, unknown: 1, unconfirmed: { test: 'a | b', places } };
  expect(describeUntested(found, CELL, '/src')).toEqual([
    '1 of 2 changes is tested (1 unknown)',
    'The test `a \\| b` does not run or fails here, and no passing test needs [`a.js:2`](/src/a.js#L2)',
  ]);
});
