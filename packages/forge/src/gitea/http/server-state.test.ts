import { expect, test } from 'vitest';
import { giteaError } from './errors.ts';
import { ServerState } from './server-state.ts';

const error = (status: number | undefined) =>
  giteaError({ method: 'GET', path: '/version', status, reason: 'test' });

test.each([
  { name: 'a rejected token', status: 401, attempt: 0, isOk: false },
  { name: 'no response', status: undefined, attempt: 0, isOk: false },
  { name: 'a redirect to another server', status: 301, attempt: 0, isOk: false },
  { name: 'a missing object', status: 404, attempt: 0, isOk: true },
  { name: 'a first 500, which can concern one object', status: 500, attempt: 0, isOk: true },
  { name: 'a repeated 500', status: 500, attempt: 1, isOk: false },
])('after $name: ok = $isOk', ({ status, attempt, isOk }) => {
  const state = new ServerState();
  state.succeeded(1);
  state.failed(error(status), { now: 9, firstSentAt: 5, attempt });
  expect(state.text === 'ok').toBe(isOk);
});

test('a repeated 500 counts for one object when another request has succeeded meanwhile', () => {
  const state = new ServerState();
  state.succeeded(7);
  state.failed(error(500), { now: 9, firstSentAt: 5, attempt: 3 });
  expect(state.text).toBe('ok');
});
