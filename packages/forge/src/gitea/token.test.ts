import { expect, test } from 'vitest';
import { giteaError } from './http/errors.ts';
import { RIGHTS, rightProblem } from './token.ts';

test.each([
  ['404 of a repository that does not exist', 404, null],
  ['422', 422, null],
  ['403', 403, 'The token lacks the scope read:user. Create a token with it in Gitea.'],
  ['401', 401, 'the message'],
  ['500', 500, 'the message'],
  ['no response', undefined, 'the message'],
])('after %s, the problem is: %3$s', (_, status, expected) => {
  const error = giteaError({ method: 'GET', path: '/user', status, reason: 'a reason' });
  expect(rightProblem(RIGHTS[0]!, error)).toBe(expected === 'the message' ? error.message : expected);
});
