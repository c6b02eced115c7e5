import { expect, test } from 'vitest';
import { refusalComment } from './notices.ts';
import { type UserComment } from './user-comment.ts';

test.for([
  ['@whoosh remember Use tabs.', 'comments, and no rule is proposed.'],
  ['@whoosh do you remember this?', 'comments.'],
] as const)('the refusal of "%s" ends with "%s"', ([body, end]) => {
  const comment = { author: { id: 3, login: 'guest' }, number: 1, body } as UserComment;
  expect(refusalComment(comment, 'no_write_access', [])?.body.slice(-end.length)).toBe(end);
});
