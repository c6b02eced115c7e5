/** Tokens for some repositories, and the sessions of people. The test answers for the monitor. */
import { decodeJwt } from 'jose';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { CallError, signIn, tokens } from '@whoosh/contracts';
import { until } from '@whoosh/testkit';
import { callerOfClaims, tokenDigest } from '../src/domain/identity.ts';
import {
  runGateway,
  type RunningGateway,
  SERVICE_TOKEN,
  serveRepositoryNames,
  token,
} from './running-gateway.ts';

const [ORDERS, BILLING] = ['01a2a092-36e4-76d1-aa30-3e4afd44d927', '01a2a092-36e4-76d1-aa30-3e4afd44d928'];
const PER_MINUTE = 20;

const names: Record<string, string> = { [ORDERS]: 'acme/orders', [BILLING]: 'acme/billing' };
const people = new Map<string, signIn.SignedInPerson | 'unknown'>();
let searches = 0;
let gateway: RunningGateway;

function sessionOf(login: string, person: Partial<signIn.SignedInPerson> | 'unknown' = {}): string {
  const text = `${signIn.SESSION_TOKEN_PREFIX}${login}`;
  const known = { login, expires_at: '2100-01-01T00:00:00.000Z', repositories: [] };
  people.set(tokenDigest(text).toString('hex'), person === 'unknown' ? person : { ...known, ...person });
  return text;
}

const readSession = (bearer: string) => gateway.fetch('/api/v1/session', { token: bearer });
const create = async (change: object, bearer?: string) =>
  gateway.fetch('/api/v1/tokens', {
    method: 'POST',
    token: bearer ?? (await token('admin')),
    json: { user: 'ci', repositories: ['Acme/Orders'], ...change },
  });

beforeAll(async () => {
  gateway = await runGateway({ backbeat: false, requestsPerMinute: PER_MINUTE });
  gateway.other.serve(signIn.resolveSession, async ({ token_sha256: digest }) => {
    searches += 1;
    const person = people.get(digest) ?? null;
    if (person === 'unknown') throw new CallError('deadline_exceeded', 'Too slow.');
    return Promise.resolve({ person });
  });
  gateway.other.serve(signIn.endSession, async ({ token_sha256: digest }) => {
    people.delete(digest);
    return Promise.resolve({});
  });
  gateway.other.serve(tokens.recordToken, async ({ sha256, is_revoked: _isRevoked, ...facts }) => ({
    ...facts,
    id: sha256.slice(0, 12),
    created_by: 'user:test-admin',
    revoked_by: null,
    revoked_at: null,
  }));
  await serveRepositoryNames(gateway.other, names);
});
afterAll(() => gateway[Symbol.asyncDispose]());

test('tokens without a limit have a session with all repositories', async () => {
  const session = { signed_in_with: 'token', repositories: null };
  expect((await readSession(await token('user'))).body.data).toMatchObject({
    ...session,
    name: 'test-user',
    role: 'user',
  });
  expect((await readSession(SERVICE_TOKEN)).body.data).toMatchObject({
    ...session,
    role: 'service',
    expires_at: null,
  });
});

test('a limited token follows its repository when another one takes the name', async () => {
  const { token: limited } = (await create({ may_write: true })).body.data as { token: string };
  Object.assign(names, { [ORDERS]: 'acme/old', [BILLING]: 'acme/orders' });
  const { body } = await readSession(limited);
  expect(body.data).toMatchObject({
    role: 'user',
    repositories: [{ id: ORDERS, full_name: 'acme/old', may_write: true }],
  });
});

test('a limited token is invalid for the rules of older gateways, and creates no tokens', async () => {
  const { token: limited } = (await create({})).body.data as { token: string };
  expect(callerOfClaims(decodeJwt(limited))).toBeUndefined();
  expect((await create({}, limited)).status).toBe(403);
  expect((await create({}, await token('user'))).status).toBe(403);
});

test.each([
  [{ repositories: ['acme/none'] }, 404, 'acme/none is not added'],
  [{ repositories: [] }, 400, 'repositories'],
  [{ expires_in_seconds: 91 * 86_400 }, 400, 'at most 90 days'],
  [{ role: 'admin' }, 400, 'role'],
])('a token with %j is refused', async (change, status, text) => {
  expect(await create(change)).toMatchObject({ status, text: expect.stringContaining(text) as string });
});

test('a person loses the role admin when the monitor no longer names it', async () => {
  const session = sessionOf('ada', { repositories: null });
  expect((await create({}, session)).status).toBe(201);
  sessionOf('ada');
  await until(async () => (await create({}, session)).status === 403, { everyMs: 200 });
  expect((await readSession(session)).body.data).toMatchObject({
    role: 'user',
    signed_in_with: 'gitea',
    repositories: [],
  });
});

test('a person with unknown rights gets 503, and can still sign out', async () => {
  const session = sessionOf('ben', 'unknown');
  expect((await readSession(session)).status).toBe(503);
  const end = await gateway.fetch('/api/v1/sign-in/end', {
    method: 'POST',
    token: session,
    json: { token: session },
  });
  expect(end.status).toBe(200);
  expect(await readSession(session)).toMatchObject({
    status: 401,
    body: { error: expect.stringContaining('Sign in again') as string },
  });
});

test('invented tokens stop reaching the monitor at the rate limit, and a person keeps a larger limit', async () => {
  const session = sessionOf('cy');
  await readSession(session);
  const before = searches;
  const statuses = new Set<number>();
  for (let n = 0; n < 2 * PER_MINUTE; n++)
    statuses.add((await readSession(`${signIn.SESSION_TOKEN_PREFIX}${n}`)).status);
  expect([...statuses]).toEqual([401, 429]);
  expect(searches - before).toBeLessThanOrEqual(PER_MINUTE);
  for (let n = 0; n < 2 * PER_MINUTE; n++) expect((await readSession(session)).status).toBe(200);
});
