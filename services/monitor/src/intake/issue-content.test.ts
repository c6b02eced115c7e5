import { expect, test } from 'vitest';
import { type IssueDocument } from '../gitea/documents.ts';
import { toContent } from './issue-content.ts';

const ISSUE: IssueDocument = {
  id: 1,
  number: 7,
  title: 'Fix it',
  state: 'open',
  updated_at: '2026-01-01T00:00:00Z',
  repository: { id: 1, full_name: 'acme/orders' },
};

test.each([
  { ref: 'release/2', branch: 'release/2' },
  { ref: 'refs/heads/release/2', branch: 'release/2' },
  { ref: 'refs/tags/v2', branch: 'main' },
  { ref: '', branch: 'main' },
  { ref: null, branch: 'main' },
])('work on an issue with the ref $ref begins at $branch', ({ ref, branch }) => {
  const repository = { id: 'r', giteaId: 1, defaultBranch: 'main' };
  expect(toContent({ ...ISSUE, ref }, repository).baseBranch).toBe(branch);
});
