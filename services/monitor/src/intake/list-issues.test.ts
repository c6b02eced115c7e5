import { type Issue } from '@whoosh/forge';
import { expect, test } from 'vitest';
import { toContent } from '../tasks/issue-content.ts';

const ISSUE: Issue = {
  number: 7,
  title: 'Fix it',
  body: '',
  url: null,
  state: 'open',
  labels: [],
  assignees: [],
  author: null,
  createdAt: 0,
  updatedAt: 0,
  commentCount: 0,
  ref: '',
  attachments: [],
  pullRequest: null,
  repository: { id: 1, fullName: 'acme/orders' },
};

test.each([
  { ref: 'release/2', branch: 'release/2' },
  { ref: 'refs/heads/release/2', branch: 'release/2' },
  { ref: 'refs/tags/v2', branch: 'main' },
  { ref: '', branch: 'main' },
])('work on an issue with the ref $ref begins at $branch', ({ ref, branch }) => {
  const repository = { id: 'r', giteaId: 1, defaultBranch: 'main' };
  expect(toContent({ ...ISSUE, ref }, repository).baseBranch).toBe(branch);
});
