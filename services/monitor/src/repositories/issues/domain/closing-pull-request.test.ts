import { expect, test } from 'vitest';
import { closingPullRequest, releasedIssues } from './closing-pull-request.ts';

test.each([
  { closes: [7], closedBy: [], headBranch: 'retry', isFound: true },
  { closes: [], closedBy: [9], headBranch: 'retry', isFound: true },
  { closes: [70], closedBy: [8], headBranch: 'retry', isFound: false },
  { closes: [7], closedBy: [9], headBranch: 'whoosh/7-add-retry', isFound: false },
  // The second attempt at an issue whose title has no Latin letters.
  { closes: [7], closedBy: [], headBranch: 'whoosh/7.2', isFound: false },
  { closes: [7], closedBy: [], headBranch: 'whoosh/70-add-retry', isFound: true },
  // Everybody can open a pull request from a fork, or without a branch.
  { closes: [7], closedBy: [9], headBranch: null, isFound: false },
])(
  '#9 from $headBranch, which names $closes while the server lists $closedBy, closes issue 7: $isFound',
  ({ closedBy, isFound, ...pull }) => {
    expect(
      closingPullRequest([{ number: 9, author: null, ...pull }], 7, closedBy, undefined) !== undefined,
    ).toBe(isFound);
  },
);

test('a branch with another prefix is an earlier attempt only when WHOOSH has opened its pull request', () => {
  const bot = { id: 1, login: 'whoosh' };
  const pull = { number: 9, author: bot, headBranch: 'feat/7-add-retry', closes: [7] };
  expect(closingPullRequest([pull], 7, [], bot)).toBeUndefined();
  for (const other of [{ author: { id: 2, login: 'dev' } }, { headBranch: 'feat/8-other' }])
    expect(closingPullRequest([{ ...pull, ...other }], 7, [], bot)).toBeDefined();
});

test('only a pull request that was closed without a merge lets its issues start', () => {
  const pullRequest = { isMerged: false, closes: [7] };
  const pull = { title: 'Retry', body: 'Erledigt #8. Fixes #7', state: 'closed', pullRequest } as const;
  expect(releasedIssues([pull])).toEqual([7, 8]);
  expect(releasedIssues([{ ...pull, pullRequest: { ...pullRequest, isMerged: true } }])).toEqual([]);
  expect(releasedIssues([{ ...pull, state: 'open' }])).toEqual([]);
  expect(releasedIssues([{ ...pull, pullRequest: null }])).toEqual([]);
});
