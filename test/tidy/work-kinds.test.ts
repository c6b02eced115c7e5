import { expect, test } from 'vitest';
import { findComparisons, WHETHER_WORK, WHICH_WORK } from './kind-comparisons.ts';
import { ROOT, trackedFiles } from './repository.ts';

test.each([
  ['which kind of work a task has', 15, WHICH_WORK],
  ['whether a task has work', 53, WHETHER_WORK],
])('outside the table of kinds, the lines that compare %s are at most %d', (_name, max, patterns) => {
  const found = findComparisons(ROOT, trackedFiles(), patterns);
  // A failure lists all lines. Replace the new one by a property of `workRules`.
  expect(found.length > max ? found : []).toEqual([]);
});

test.each([...WHICH_WORK, ...WHETHER_WORK])('the pattern %s finds its example', (pattern, example) => {
  expect(example).toMatch(pattern);
});
