import { randomUUID } from 'node:crypto';
import { tasks, transcripts } from '@whoosh/contracts';
import { until } from '@whoosh/testkit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { AGENT_TRANSCRIPT_BYTES_MAX } from '../src/domain/transcript-limit.ts';
import { agentToken } from './agent-work.ts';
import { type Got, readEvents } from './event-reader.ts';
import { runGateway, type RunningGateway, SERVICE_TOKEN, token, WEBHOOK_SECRET } from './running-gateway.ts';

const PATH = '/api/v1/agents/agent-1/transcript';
let run: RunningGateway;
let agent: string;
let user: string;

beforeAll(async () => {
  run = await runGateway();
  [agent, user] = await Promise.all([agentToken(), token('user')]);
});
afterAll(() => run[Symbol.asyncDispose]());

const entry = (text: string) => ({ at: '2026-01-01T00:00:00Z', kind: 'message', text });
const send = async (texts: string[], { id = randomUUID() as string, path = PATH, bearer = agent } = {}) =>
  run.fetch(path, { method: 'POST', token: bearer, json: { id, entries: texts.map(entry) } });
const textsOf = (got: readonly Got[]) =>
  got.flatMap(({ data }) =>
    (JSON.parse(data ?? '') as transcripts.Transcript).entries.map(({ text }) => text),
  );

test('a person reads a transcript from the beginning, live, and after a lost connection', async () => {
  const id = randomUUID();
  expect((await send(['one', 'two'], { id })).status).toBe(202);
  // The agent repeats a request whose answer it did not get.
  expect((await send(['one', 'two'], { id })).status).toBe(202);
  using reader = await readEvents(`${run.url}${PATH}`, user);
  await until(() => reader.got.length === 1, { describe: 'the first part arrives' });
  await send(['three']);
  await until(() => reader.got.length === 2, { describe: 'the second part arrives' });
  expect(textsOf(reader.got)).toEqual(['one', 'two', 'three']);
  expect(reader.names()).toEqual(['transcript', 'transcript']);

  using again = await readEvents(`${run.url}${PATH}`, user, Number(reader.got[0]?.id));
  await until(() => again.got.length === 1, { describe: 'the missed part arrives' });
  expect(textsOf(again.got)).toEqual(['three']);
});

test('with follow=false, the stream ends after the stored parts', async () => {
  const read = async (headers = {}, query = 'follow=false') =>
    (await run.fetch(`${PATH}?${query}`, { token: user, headers })).text;
  const all = await read();
  expect(all.match(/^event: .*/gm)).toEqual(['event: transcript', 'event: transcript', 'event: end']);
  const last = all.match(/(?<=^id: ).*/gm)?.at(-1);
  expect((await read({ 'last-event-id': last })).match(/^event: .*/gm)).toEqual(['event: end']);
  expect(await read({}, 'follow=no')).toContain('must be true or false');
});

test('secrets are masked before they are stored', async () => {
  const path = '/api/v1/agents/agent-2/transcript';
  const other = await token('agent', { user_id: 'agent-2' });
  await send([`The secret is ${WEBHOOK_SECRET}.`, `curl -H "Authorization: Bearer ${other}"`], {
    path,
    bearer: other,
  });
  using reader = await readEvents(`${run.url}${path}`, user);
  await until(() => reader.got.length === 1, { describe: 'the part arrives' });
  expect(textsOf(reader.got)).toEqual(['The secret is ••••.', 'curl -H "Authorization: Bearer ••••"']);
});

test('secrets are masked in the reason of a wait too, which only agents may report', async () => {
  const reports: unknown[] = [];
  run.other.serve(tasks.reportWait, async (request) => {
    reports.push(request);
    return {};
  });
  await run.other.flush();
  const wait = { reason: `Invalid key ${WEBHOOK_SECRET}.`, since: '2026-01-01T00:00:00Z', until: null };
  const put = async (json: object, bearer = agent) =>
    (await run.fetch('/api/v1/agents/agent-1/provider-wait', { method: 'PUT', token: bearer, json })).status;
  expect([await put({ wait }), await put({ wait: null }), await put({ wait }, user)]).toEqual([
    200, 200, 403,
  ]);
  expect(reports).toEqual([
    { agent_id: 'agent-1', wait: { ...wait, reason: 'Invalid key ••••.' } },
    { agent_id: 'agent-1', wait: null },
  ]);
});

test('agents write only their own transcript and read none', async () => {
  expect((await send(['x'], { path: '/api/v1/agents/agent-3/transcript' })).status).toBe(403);
  expect((await send(['x'], { bearer: user })).status).toBe(403);
  expect((await run.fetch(PATH, { token: agent })).status).toBe(403);
  expect((await run.fetch(PATH, { token: SERVICE_TOKEN })).status).toBe(403);
  expect((await run.fetch('/api/v1/agents/a.b/transcript', { token: user })).status).toBe(400);
  expect((await run.fetch(PATH, { method: 'PUT', token: user })).headers.get('allow')).toContain('GET');
});

test('an agent that fills its transcript reaches a limit of its own, and others still write', async () => {
  const path = '/api/v1/agents/agent-4/transcript';
  const bearer = await token('agent', { user_id: 'agent-4' });
  const text = 'x'.repeat(transcripts.TRANSCRIPT_CHARACTERS_MAX);
  const part = Array.from({ length: transcripts.TRANSCRIPT_ENTRIES_MAX }, () => text);
  const partsMax = Math.ceil(AGENT_TRANSCRIPT_BYTES_MAX / (part.length * text.length));
  const statuses: number[] = [];
  // Several at once, as an agent would that tries to evade the limit.
  while (statuses.length < 2 * partsMax) {
    const sent = await Promise.all([1, 2, 3].map(async () => send(part, { path, bearer })));
    statuses.push(...sent.map(({ status }) => status));
  }
  expect(statuses.filter((status) => status === 202).length).toBeLessThanOrEqual(partsMax);
  expect(statuses.at(-1)).toBe(429);
  const { state } = await run.other.jsm.streams.info('WHOOSH_TRANSCRIPTS');
  expect(state.bytes).toBeLessThan(AGENT_TRANSCRIPT_BYTES_MAX * 1.01);

  using reader = await readEvents(`${run.url}${path}`, user, state.last_seq - 1);
  await until(() => reader.got.length === 1, { describe: 'the last part arrives' });
  expect(textsOf(reader.got)).toEqual([expect.stringContaining('reached the limit of 32 MiB')]);
  expect((await send(['still here'])).status).toBe(202);
});
