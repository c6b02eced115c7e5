import { expect, test } from 'vitest';
import { findMergeTitle } from './merge-title.ts';

test.each([
  ["Merge pull request 'Fix Ann's fee' (#7) from fee into main\n\nReviewed-by: bob", "Fix Ann's fee"],
  ['Merge pull request #7 from ann/fee\r\n\r\nFix the fee\r\n', 'Fix the fee'],
  [
    "Merge branch 'fee' into 'main'\n\nFix the fee\n\nCloses #3\n\nSee merge request shop/web!7",
    'Fix the fee',
  ],
  ['Fix the fee (#7)\n\nIt was too high.', 'Fix the fee (#7)'],
  ['Merge pull request #7 from ann/fee', undefined],
  ["Merge branch 'fee' into 'main'\n\nSee merge request shop/web!7", undefined],
  ["Merge branch 'fee'\n\n# Conflicts:\n#\tfee.js", undefined],
])('the merge %j has the title %j', (message, title) => {
  expect(findMergeTitle(message)).toBe(title);
});
