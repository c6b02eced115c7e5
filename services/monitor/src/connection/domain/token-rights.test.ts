import { expect, test } from 'vitest';
import { RIGHTS, rightProblem } from './token-rights.ts';

test.each([
  ['200', 200, undefined],
  ['404 of a repository that does not exist', 404, undefined],
  ['422', 422, undefined],
  ['403', 403, 'The token lacks the scope read:user. Create a token with it in Gitea.'],
  ['401', 401, 'the reason'],
  ['500', 500, 'the reason'],
  ['no response', undefined, 'the reason'],
])('after %s, the problem is: %3$s', (_, status, expected) => {
  expect(rightProblem(RIGHTS[0]!, status, 'the reason')).toBe(expected);
});
