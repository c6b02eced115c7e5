import { expect, test } from 'vitest';
import { giteaError } from './errors.ts';

test.each([
  [undefined, 'unreachable', 'unavailable', 'source_failed'],
  [200, 'unexpected_response', 'unavailable', 'source_failed'],
  [401, 'unauthenticated', 'permission_denied', 'dependency_unavailable'],
  [403, 'forbidden', 'permission_denied', 'source_failed'],
  [404, 'not_found', 'not_found', 'source_failed'],
  [409, 'conflict', 'failed_precondition', 'invalid'],
  [413, 'too_large', 'failed_precondition', 'invalid'],
  [422, 'rejected', 'failed_precondition', 'invalid'],
  [423, 'archived', 'failed_precondition', 'source_failed'],
  [429, 'rate_limited', 'unavailable', 'dependency_unavailable'],
  [502, 'server_error', 'unavailable', 'source_failed'],
])('the status %s is %s, with the code %s and the class %s', (status, kind, code, failure) => {
  const error = giteaError({ method: 'GET', path: '/user?page=1', status, reason: 'test' });
  expect(error).toMatchObject({ kind, code, failure: { class: failure, dependency: 'gitea' } });
});
