import { expect, test } from 'vitest';
import { CommentDocument } from './issues.ts';

test.each([
  ['', { id: 2, login: 'dev' }],
  ['octocat', null],
])('the user of a comment with the original author "%s" is %j', (original_author, user) => {
  const comment = { id: 1, body: 'x', user: { id: 2, login: 'dev' }, created_at: '2026-01-01T00:00:00Z' };
  expect(CommentDocument.parse({ ...comment, original_author }).author).toEqual(user);
});
