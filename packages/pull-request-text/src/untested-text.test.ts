import { expect, test } from 'vitest';
import { CELL } from './inline-text.ts';
import { describeUntested } from './untested-text.ts';

const NOTHING = { needed: 0, not_needed: 0, unknown: 0, not_tried: 0, places: [] };

test('a search that has decided nothing does not say that tests need nothing', () => {
  expect(describeUntested({ ...NOTHING, not_tried: 2 }, CELL)).toEqual([
    'No result for 2 changed places (2 not tried in the time limit)',
  ]);
});

test('the test that leaves places unknown is named, and stays in its cell', () => {
  expect(describeUntested({ ...NOTHING, needed: 1, unknown: 1, missed_test: 'a | b' }, CELL)).toEqual([
    'Tests need 1 of 2 changed places (1 unknown). The test `a \\| b` does not run or pass here',
  ]);
});
