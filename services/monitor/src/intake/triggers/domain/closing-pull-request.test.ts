import { expect, test } from 'vitest';
import { closingPullRequest, releasedIssues } from './closing-pull-request.ts';

test.each([
  { title: 'Fixes #7', body: null, ref: 'retry', isFound: true },
  { title: 'Retry', body: 'This one\ncloses: #7.', ref: 'retry', isFound: true },
  { title: 'Retry', body: 'For #7, closes #70', ref: 'retry', isFound: false },
  { title: 'Retry', body: 'closes #7', ref: 'whoosh/7-add-retry', isFound: false },
  // The second attempt at an issue whose title has no Latin letters.
  { title: '再試行', body: 'closes #7', ref: 'whoosh/7.2', isFound: false },
  { title: 'Retry', body: 'closes #7', ref: 'whoosh/70-add-retry', isFound: true },
])('"$title" with the text "$body" from $ref closes issue 7: $isFound', ({ title, body, ref, isFound }) => {
  const pull = { title, body, head: { ref, repo_id: 1 }, base: { repo_id: 1 } };
  expect(closingPullRequest([pull], 7) !== undefined).toBe(isFound);
  // Everybody can open a pull request from a fork, or without a branch.
  expect(closingPullRequest([{ ...pull, head: { ref, repo_id: 2 } }], 7)).toBeUndefined();
  const withoutBranch = { ref: 'refs/pull/9/head', repo_id: 1 };
  expect(closingPullRequest([{ ...pull, head: withoutBranch }], 7)).toBeUndefined();
});

test('only a pull request that was closed without a merge lets its issues start', () => {
  const pull = { title: 'Retry', body: 'Fixes #7, closes #8. Fixes #7', state: 'closed' } as const;
  expect(releasedIssues([{ ...pull, pull_request: { merged: false } }])).toEqual([7, 8]);
  expect(releasedIssues([{ ...pull, pull_request: { merged: true } }])).toEqual([]);
  expect(releasedIssues([{ ...pull, state: 'open', pull_request: { merged: false } }])).toEqual([]);
  expect(releasedIssues([{ ...pull, pull_request: null }])).toEqual([]);
});
