import { afterAll, beforeAll, expect, test } from 'vitest';
import { councils, HEADERS, repositories, tasks, teams } from '@whoosh/contracts';
import { EXTRA_PATHS } from '../src/http/openapi-extra.ts';
import { ROUTES } from '../src/routes/table.ts';
import { runGateway, SERVICE_TOKEN, token, type RunningGateway } from './running-gateway.ts';

const ENTITY_ID = '0190f3a0-0000-7000-8000-000000000001';

let run: RunningGateway;
let admin: string;
let user: string;
beforeAll(async () => {
  run = await runGateway();
  [admin, user] = await Promise.all([token('admin'), token('user')]);
});
afterAll(() => run[Symbol.asyncDispose]());

const artifact = (version: number, path: string): councils.ArtifactView => ({
  id: ENTITY_ID,
  council_id: ENTITY_ID,
  kind: 'kickoff_manifest',
  version: version + 1,
  media_type: 'text/markdown',
  sha256: 'a'.repeat(64),
  bytes: 1,
  path,
  ucxl_address: 'ucxl://a',
  author_agent_id: 'a',
  author_role: 'tpm',
  ratified: false,
  votes_yes: 0,
  votes_no: 0,
  created_at: '2026-01-01T00:00:00Z',
});

/** Every path that the gateway serves, with its methods. */
function pathsWithMethods(): Map<string, string[]> {
  const paths = new Map(['/', '/docs', '/openapi.json'].map((path) => [path, ['GET']]));
  for (const { path, method } of ROUTES) paths.set(path, [...(paths.get(path) ?? []), method.toUpperCase()]);
  for (const [path, methods] of Object.entries(EXTRA_PATHS)) {
    const own = Object.keys(methods).map((method) => method.toUpperCase());
    paths.set(path, [...(paths.get(path) ?? []), ...own]);
  }
  return paths;
}

test('returns 400 with the name of the field when a text contains a NUL', async () => {
  const ingest = (json: unknown) =>
    run.fetch('/api/v1/tasks/ingest', { method: 'POST', token: SERVICE_TOKEN, json });
  const task = { source_type: 'jira', external_id: 'A-1', title: 'A title', labels: ['one'] };
  const cases: [string, object][] = [
    ['title', { ...task, title: 'before\0after' }],
    ['labels.1', { ...task, labels: ['one', 'two\0'] }],
  ];
  for (const [field, json] of cases) {
    const answer = await ingest(json);
    expect([answer.status, answer.body.details]).toEqual([
      400,
      { code: 'invalid_argument', fields: [{ field, problem: 'contains a NUL character' }] },
    ]);
    expect(answer.body.error).toContain(field);
  }
  const half = await ingest({ ...task, title: 'half \uD800' });
  expect([half.status, half.body.details.fields[0].field]).toEqual([400, 'title']);
  const query = await run.fetch('/api/v1/agents?role=a%00b', { token: user });
  expect([query.status, query.body.details.fields[0].field]).toEqual([400, 'role']);
});

test.each([...pathsWithMethods()])(
  '%s returns 405 for all methods except %j, before it reads path parameters',
  async (path, allowed) => {
    const concrete = path.replaceAll(/\{\w+\}/g, 'x');
    for (const method of ['GET', 'POST', 'PUT', 'DELETE', 'PATCH']) {
      if (allowed.includes(method)) continue;
      const answer = await run.fetch(concrete, { method, token: admin });
      expect([method, answer.status, answer.headers.get('allow')?.split(', ').toSorted()]).toEqual([
        method,
        405,
        [...allowed, 'OPTIONS'].toSorted(),
      ]);
    }
  },
);

test.concurrent('returns 504 with the address of the result when the service is silent about a change', async () => {
  const { other } = run;
  other.connection.subscribe(councils.cancelCouncil.subject.pattern, { callback: () => undefined });
  await other.flush();
  const path = `/api/v1/councils/${ENTITY_ID}`;
  const answer = await run.fetch(`${path}/cancel`, {
    method: 'POST',
    token: admin,
    json: { reason: 'a test' },
  });
  expect([answer.status, answer.body]).toEqual([
    504,
    {
      status: 'error',
      details: { code: 'outcome_unknown', progress: path },
      error: expect.stringContaining(path),
    },
  ]);
  const location = answer.headers.get('location') ?? '';
  expect(new URL(location, `${run.url}${path}/cancel`).pathname).toBe(path);
  expect(new URL(location, `http://proxy/whoosh${path}/cancel`).pathname).toBe(`/whoosh${path}`);
});

test.concurrent('another replica gets a change again when the first one ends before it answers', async () => {
  const { other } = run;
  const keys: (string | undefined)[] = [];
  other.connection.subscribe(teams.createTeam.subject.pattern, {
    callback: (_error, message) => {
      keys.push(message.headers?.get(HEADERS.idempotencyKey));
      const error = { code: 'conflict', message: 'the second answer' };
      if (keys.length === 2) message.respond(JSON.stringify({ error }));
    },
  });
  await other.flush();
  const answer = await run.fetch('/api/v1/teams', {
    method: 'POST',
    token: admin,
    json: { task_id: ENTITY_ID },
  });
  expect([answer.status, answer.body.error]).toEqual([409, 'the second answer']);
  expect(keys).toEqual([expect.stringMatching(/./), keys[0]]);
});

test.concurrent('returns 202 when the service still makes the change and rejects a second call', async () => {
  const { other } = run;
  let calls = 0;
  other.connection.subscribe(repositories.createIssue.subject.pattern, {
    callback: (_error, message) => {
      calls += 1;
      const error = {
        code: 'unavailable',
        message: 'The issue is still being created.',
        details: { is_in_progress: true },
      };
      if (calls === 2) message.respond(JSON.stringify({ error }));
    },
  });
  await other.flush();
  const answer = await run.fetch(`/api/v1/repositories/${ENTITY_ID}/issues`, {
    method: 'POST',
    token: admin,
    json: { kind: 'work', title: 'Add retry' },
  });
  expect([answer.status, answer.body.data, calls]).toEqual([202, { progress: '/api/v1/tasks' }, 2]);
});

test.concurrent('does not return 202 when the service stops during a change without an idempotency key', async () => {
  const { other } = run;
  other.connection.subscribe(repositories.addRepository.subject.pattern, {
    max: 1,
    callback: () => undefined,
  });
  await other.flush();
  const json = { full_name: 'acme/orders' };
  const { status, body } = await run.fetch('/api/v1/repositories', { method: 'POST', token: admin, json });
  expect([status, body.details]).toEqual([
    504,
    { code: 'outcome_unknown', progress: '/api/v1/repositories' },
  ]);
});

test.concurrent('returns 504 instead when the request has an idempotency key, so that the client repeats it', async () => {
  const { other } = run;
  other.connection.subscribe(tasks.ingestTask.subject.pattern, { callback: () => undefined });
  await other.flush();
  const answer = await run.fetch('/api/v1/tasks/ingest', {
    method: 'POST',
    token: SERVICE_TOKEN,
    headers: { 'idempotency-key': 'a-test' },
    json: { source_type: 'test', external_id: '1', title: 'Late' },
  });
  expect(answer.status).toBe(504);
});

test('returns a smaller page when a page of a list exceeds the maximum size of a NATS message', async () => {
  const { other } = run;
  const limits: number[] = [];
  // 50 items fit into one NATS message, 100 do not.
  const longPath = 'x'.repeat((other.connection.info?.max_payload ?? 0) / 70);
  other.serve(councils.listArtifacts, async ({ limit }) => {
    limits.push(limit);
    const items = Array.from({ length: limit }, (_, index) => artifact(index, longPath));
    return Promise.resolve({ items, next_cursor: 'more' });
  });
  await other.flush();
  const answer = await run.fetch(`/api/v1/councils/${ENTITY_ID}/artifacts?limit=200`, { token: user });
  expect([answer.status, answer.body.data.items.length, answer.body.data.next_cursor]).toEqual([
    200,
    50,
    'more',
  ]);
  expect(limits).toEqual([200, 100, 50]);
});
