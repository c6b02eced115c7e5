import { expect, test } from 'vitest';
import { judgeBranch } from './merged-branch.ts';

const MERGED = {
  branch: 'whoosh/3',
  tip: 'b',
  merged: ['a', 'b'],
  open: [{ baseBranch: 'main', headBranch: 'other' }],
};

test.each([
  ['is unmoved', {}, 'delete'],
  ['has a later commit', { tip: 'c' }, 'keep'],
  ['is gone', { tip: undefined }, 'keep'],
  ['is the base of an open pull request', { open: [{ baseBranch: 'whoosh/3', headBranch: null }] }, 'wait'],
  ['is the head of an open pull request', { open: [{ baseBranch: 'v1', headBranch: 'whoosh/3' }] }, 'wait'],
])('a merged branch that %s', (_, change, fate) => {
  expect(judgeBranch({ ...MERGED, ...change })).toBe(fate);
});
