import { type Request } from 'express';
import { expect, test } from 'vitest';
import { CallError } from '@whoosh/contracts';
import { HttpError } from '../domain/failure.ts';
import { type Identity } from '../domain/identity.ts';
import { openState } from '../http/request-state.ts';
import { logRejections } from './log-rejection.ts';

const AGENT: Identity = {
  known: true,
  caller: { principal: { kind: 'agent', id: 'team-executor', role: 'agent' } },
  digest: Buffer.alloc(32),
};

/** The log entries after this error of a request. */
function logged(error: Error, identity: Identity): object[] {
  const entries: object[] = [];
  const add = (fields: object) => void entries.push(fields);
  const request = { originalUrl: '/git/acme/vault.git/info/refs' } as Request;
  openState(request, { requestId: 'r1', identity, route: 'git' });
  let passedOn: unknown;
  const handle = logRejections({ debug: add, info: add, warn: add, error: add });
  handle(error, request, {} as never, (next?: unknown) => void (passedOn = next));
  expect(passedOn).toBe(error);
  return entries;
}

test('logs the agent, the path and the reason of a rejected request', () => {
  expect(logged(new CallError('permission_denied', 'The task is not in acme/vault.'), AGENT)).toEqual([
    {
      request_id: 'r1',
      agent: 'team-executor',
      path: '/git/acme/vault.git/info/refs',
      reason: 'The task is not in acme/vault.',
    },
  ]);
});

test('logs an invalid token, but not the first request of git, which has none', () => {
  const error = new HttpError('unauthenticated', 'Use the valid token of an agent as the password.');
  expect(logged(error, { known: false, why: 'unknown' })).toHaveLength(1);
  expect(logged(error, { known: false, why: 'missing' })).toEqual([]);
});

test('logs no failure of Gitea as a rejection', () => {
  expect(logged(new CallError('unavailable', 'Gitea did not answer.'), AGENT)).toEqual([]);
});
