/** Attacks on the REST API, each with the response that stops it. */
import { connect } from 'node:net';
import { createHmac, generateKeyPairSync, randomUUID } from 'node:crypto';
import { SignJWT } from 'jose';
import { until } from '@whoosh/testkit';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { repositories, tasks } from '@whoosh/contracts';
import { ACCESS } from '../src/domain/access.ts';
import { signatureOf } from '@whoosh/forge/gitea';
import { ROUTES } from '../src/routes/table.ts';
import {
  type Answer,
  runGateway,
  type RunningGateway,
  SERVICE_TOKEN,
  token,
  WEBHOOK_SECRET,
} from './running-gateway.ts';

const ID = '0190f3a0-0000-7000-8000-000000000001';
const ADMIN = { user_id: 'eve', role: 'admin', exp: 4_000_000_000 };

let run: RunningGateway;
/** The requests that reached a service. */
const received: unknown[] = [];
beforeAll(async () => {
  run = await runGateway();
  run.other.serve(repositories.listRepositories, async (request) => {
    received.push(request);
    return Promise.resolve({ items: [], next_cursor: null });
  });
  run.other.serve(tasks.ingestTask, async (request) => {
    received.push(request);
    return Promise.reject(new Error('no attack arrives here'));
  });
  await run.other.flush();
});
afterAll(() => run[Symbol.asyncDispose]());

const part = (value: object) => Buffer.from(JSON.stringify(value)).toString('base64url');

describe('a forged token', () => {
  test.each<[string, () => string | Promise<string>]>([
    ['without a signature (alg: none)', () => `${part({ alg: 'none' })}.${part(ADMIN)}.`],
    ['with alg: NONE and a signature', () => `${part({ alg: 'NONE' })}.${part(ADMIN)}.AAAA`],
    [
      'with another algorithm and the right secret',
      () =>
        new SignJWT(ADMIN)
          .setProtectedHeader({ alg: 'HS512' })
          .sign(new TextEncoder().encode('a-secret-of-at-least-32-characters!')),
    ],
    [
      'with a key pair of its own',
      () =>
        new SignJWT(ADMIN)
          .setProtectedHeader({ alg: 'RS256' })
          .sign(generateKeyPairSync('rsa', { modulusLength: 2_048 }).privateKey),
    ],
    [
      'with a key in its header',
      () => {
        const key = Buffer.alloc(32, 1);
        const signed = `${part({ alg: 'HS256', jwk: { kty: 'oct', k: key.toString('base64url') } })}.${part(ADMIN)}`;
        return `${signed}.${createHmac('sha256', key).update(signed).digest('base64url')}`;
      },
    ],
    [
      'whose role was changed after it was signed',
      async () => {
        const [head, , signature] = (await token('user')).split('.');
        return `${head}.${part(ADMIN)}.${signature}`;
      },
    ],
    ['that is not valid yet', () => token('admin', { nbf: 4_000_000_000 })],
    ['with an unknown role', () => token('root')],
    ['of a coding agent for its model', () => token('model', { deployment_id: ID, generation: 1 })],
  ])('%s returns 401', async (_name, forge) => {
    const before = received.length;
    const answer = await run.fetch('/api/v1/repositories', { token: await forge() });
    expect([answer.status, answer.body.details.code]).toEqual([401, 'unauthenticated']);
    expect(received.length).toBe(before);
  });
});

describe('a role without the right', () => {
  const bearers = new Map<string, string>([['service', SERVICE_TOKEN]]);
  beforeAll(async () => {
    for (const role of ['admin', 'user', 'agent']) bearers.set(role, await token(role));
  });

  test('only the routes of the sign-in need no token', () => {
    const open = ROUTES.filter(({ who }) => who === 'anyone').map(({ operation }) => operation);
    expect(open).toEqual(['getSignInState', 'startSignIn', 'finishSignIn', 'signOut']);
  });

  test.each(
    ROUTES.filter(({ who }) => who !== 'anyone').map((route): [string, (typeof ROUTES)[number]] => [
      `${route.method} ${route.path}`,
      route,
    ]),
  )('%s returns 401 or 403 before it reads the body', async (_name, { method, path, who }) => {
    const target = path.replaceAll(/\{\w+\}/g, ID);
    const init = { method: method.toUpperCase(), ...(method !== 'get' && { body: '{' }) };
    expect((await run.fetch(target, init)).status).toBe(401);
    const allowed: readonly string[] = ACCESS[who].roles;
    for (const [role, bearer] of bearers) {
      if (allowed.includes(role)) continue;
      const answer = await run.fetch(target, { ...init, token: bearer });
      expect([role, answer.status, answer.body.details.code]).toEqual([role, 403, 'permission_denied']);
    }
  });

  test('a user may only read, and let a text be analyzed', () => {
    const others = ROUTES.filter(
      ({ method, who }) => method !== 'get' && ACCESS[who].roles.some((role) => role === 'user'),
    );
    expect(others.map(({ operation }) => operation)).toEqual(['analyzeTask']);
  });

  test.each(['/api/v1/events', '/api/v1/agents/a/transcript'])('%s opens no stream', async (path) => {
    expect((await run.fetch(path)).status).toBe(401);
    expect((await run.fetch(path, { headers: { Cookie: `token=${bearers.get('admin')}` } })).status).toBe(
      401,
    );
    expect((await run.fetch(`${path}?token=${bearers.get('admin')}`)).status).toBe(401);
  });
});

/** Sends bytes as they are, and returns everything that the server sends until it closes the connection. */
async function sendRaw(text: string, on = run): Promise<string> {
  const { hostname, port } = new URL(on.url);
  const socket = connect(Number(port), hostname);
  let reply = '';
  socket.on('data', (chunk) => (reply += chunk.toString('latin1')));
  socket.on('error', () => undefined);
  socket.write(text, 'latin1');
  await until(() => socket.closed, { describe: 'the server closes the connection' });
  return reply;
}

const lines = (...all: string[]) => `${all.join('\r\n')}\r\n\r\n`;

describe('a request that proxies or parsers read differently', () => {
  test.each([
    ['/api/v1/../../admin/health/details', 404],
    ['/docs/../package.json', 404],
    ['/docs/..%2f..%2fpackage.json', 404],
    ['/docs/%2e%2e/%2e%2e/package.json', 404],
    ['/..%5c..%5cpackage.json', 404],
    ['/%2e%2e/%2e%2e/%2e%2e/etc/passwd', 404],
    ['//etc/passwd', 404],
    ['/api/v1/repositories/..%2fagents', 401],
  ])('%s returns %d and no file', async (path, status) => {
    const reply = await sendRaw(lines(`GET ${path} HTTP/1.1`, 'Host: x', 'Connection: close'));
    expect(reply).toMatch(new RegExp(`^HTTP/1.1 ${status} `));
    expect(reply).not.toMatch(/root:|"dependencies"/);
  });

  test.each<[string, string[]]>([
    ['two lengths', ['Content-Length: 5', 'Content-Length: 50']],
    ['a length and chunks', ['Content-Length: 5', 'Transfer-Encoding: chunked']],
    ['a header after a bare line feed', ['X-Request-ID: a\nX-Injected: 1']],
  ])('with %s returns 400', async (_name, headers) => {
    const reply = await sendRaw(lines('POST /api/v1/tasks/ingest HTTP/1.1', 'Host: x', ...headers));
    expect(reply).toMatch(/^HTTP\/1.1 400 /);
  });

  test('with a line break in a parameter or header adds no header to the response', async () => {
    const injected = 'a%0d%0aX-Injected:%201';
    const bearer = await token('admin');
    for (const path of [
      `/api/v1/agents/${injected}`,
      `/api/v1/repositories?cursor=${injected}`,
      `/${injected}`,
    ]) {
      const answer = await run.fetch(path, { token: bearer, headers: { 'X-Request-ID': injected } });
      expect(answer.headers.get('x-injected')).toBeNull();
      expect(answer.headers.get('x-request-id')).not.toContain('Injected');
    }
  });
});

test('a body that arrives slowly returns 408, and the connection closes', async () => {
  await using impatient = await runGateway({ readTimeoutMs: 200 });
  const reply = await sendRaw(
    `${lines(
      'POST /api/v1/tasks/ingest HTTP/1.1',
      'Host: x',
      `Authorization: Bearer ${SERVICE_TOKEN}`,
      'Content-Type: application/json',
      'Content-Length: 100',
    )}{"title":`,
    impatient,
  );
  expect(reply).toMatch(/^HTTP\/1.1 408 /);
  expect(reply).toContain('"request_timeout"');
});

describe('a webhook', () => {
  const deliver = (signed: string, sent: string, id: string, headers: Record<string, string> = {}) =>
    run.fetch('/webhooks/gitea', {
      method: 'POST',
      body: sent,
      headers: {
        'Content-Type': 'application/json',
        'X-Gitea-Delivery': id,
        'X-Gitea-Event': 'issues',
        'X-Gitea-Signature': signatureOf(WEBHOOK_SECRET, Buffer.from(signed)),
        ...headers,
      },
    });
  const count = async () => (await run.other.jsm.streams.info('WHOOSH_INBOX')).state.messages;

  test.each<[string, () => Promise<Answer>]>([
    [
      'with the signature of another body',
      () => deliver('{"action":"opened"}', '{"action":"closed"}', randomUUID()),
    ],
    [
      'whose signature belongs to the body and not to the form in it',
      () =>
        deliver('payload={}', 'payload={}', randomUUID(), {
          'Content-Type': 'application/x-www-form-urlencoded',
        }),
    ],
  ])('%s returns 401 and is not stored', async (_name, attack) => {
    const before = await count();
    expect((await attack()).status).toBe(401);
    expect(await count()).toBe(before);
  });
});

test('names of the prototype in a body are unknown fields, and change no object', async () => {
  const before = received.length;
  const body = '{"source_type":"x","external_id":"1","title":"t","__proto__":{"role":"admin"}}';
  for (const sent of [body, body.replace('__proto__', 'constructor')]) {
    const answer = await run.fetch('/api/v1/tasks/ingest', {
      method: 'POST',
      token: SERVICE_TOKEN,
      headers: { 'Content-Type': 'application/json' },
      body: sent,
    });
    expect([answer.status, answer.body.details.code]).toEqual([400, 'invalid_argument']);
  }
  expect(({} as Record<string, unknown>)['role']).toBeUndefined();
  expect(received.length).toBe(before);
});
