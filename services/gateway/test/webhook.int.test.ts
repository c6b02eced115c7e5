import { randomUUID } from 'node:crypto';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { signatureOf } from '@whoosh/forge/gitea';
import { EVENT_TYPES, type RecordedDelivery, recordDeliveries } from './gitea-deliveries.ts';
import { runGateway, WEBHOOK_SECRET, type RunningGateway } from './running-gateway.ts';

let run: RunningGateway;
let recorded: readonly RecordedDelivery[];
beforeAll(async () => {
  run = await runGateway();
  recorded = await recordDeliveries(WEBHOOK_SECRET);
});
afterAll(() => run[Symbol.asyncDispose]());

/** Sends a delivery of Gitea with its original headers and bytes. */
async function deliver({ headers: original, body }: RecordedDelivery, on = run) {
  const headers = new Headers(original);
  for (const name of ['host', 'content-length', 'accept-encoding', 'connection']) headers.delete(name);
  return on.fetch('/webhooks/gitea', { method: 'POST', headers, body });
}

const deliveryOf = (hook: string, type: string) =>
  recorded.find((one) => one.hook === hook && one.headers['x-gitea-event-type'] === type)!;

const inboxCount = async (on = run) => (await on.other.jsm.streams.info('WHOOSH_INBOX')).state.messages;

async function inboxMessage(id: string) {
  return run.other.jsm.streams.getMessage('WHOOSH_INBOX', { last_by_subj: `whoosh.v1.inbox.gitea.${id}` });
}

test.each((['json', 'form'] as const).flatMap((hook) => EVENT_TYPES[hook].map((type) => ({ hook, type }))))(
  '$type as $hook is stored once when it arrives three times',
  async ({ hook, type }) => {
    const capture = deliveryOf(hook, type);
    const id = capture.headers['x-gitea-delivery'] ?? '';
    const before = await inboxCount();
    const answers = [await deliver(capture), ...(await Promise.all([deliver(capture), deliver(capture)]))];
    expect(answers.map(({ status }) => status)).toEqual([202, 202, 202]);
    expect(answers.map(({ body }) => body.data)).toEqual([
      { delivery: id, duplicate: false },
      { delivery: id, duplicate: true },
      { delivery: id, duplicate: true },
    ]);
    expect(await inboxCount()).toBe(before + 1);

    const stored = await inboxMessage(id);
    const signed = hook === 'form' ? new URLSearchParams(capture.body).get('payload') : capture.body;
    expect(stored?.string()).toBe(signed);
    expect(stored?.header.get('X-Gitea-Event')).toBe(capture.headers['x-gitea-event']);
    expect(stored?.header.get('X-Gitea-Event-Type')).toBe(capture.headers['x-gitea-event-type']);
    expect(stored?.header.get('X-Gitea-Delivery')).toBe(id);
    expect(stored?.header.get('Content-Type')).toBe('application/json');
  },
);

test.each(EVENT_TYPES.unsigned)('%s of a webhook without a secret is rejected', async (type) => {
  const capture = deliveryOf('unsigned', type);
  const before = await inboxCount();
  const answer = await deliver(capture);
  expect([answer.status, answer.body.details.code]).toEqual([401, 'unauthenticated']);
  expect(await inboxCount()).toBe(before);
});

test('returns 429 above the limit per second', async () => {
  await using strict = await runGateway({ webhooksPerSecond: 2 });
  const first = deliveryOf('json', 'issues');
  const answers = await Promise.all(Array.from({ length: 5 }, () => deliver(first, strict)));
  const refused = answers.filter(({ status }) => status === 429);
  expect(refused.length).toBeGreaterThan(0);
  expect(refused[0]?.headers.get('retry-after')).toBe('1');
});

describe('the webhook endpoint', () => {
  const body = '{"action":"opened"}';
  const delivery = (change: Record<string, string> = {}, sent: string | Uint8Array<ArrayBuffer> = body) => ({
    method: 'POST',
    body: sent,
    headers: {
      'Content-Type': 'application/json',
      'X-Gitea-Delivery': randomUUID(),
      'X-Gitea-Event': 'issues',
      'X-Gitea-Signature': signatureOf(WEBHOOK_SECRET, Buffer.from(sent)),
      ...change,
    },
  });

  test.each<[string, Record<string, string>, number, string]>([
    ['a wrong signature', { 'X-Gitea-Signature': 'a'.repeat(64) }, 401, 'unauthenticated'],
    ['a wrong content type', { 'Content-Type': 'text/plain' }, 415, 'unsupported_media_type'],
    ['an id that is no UUID', { 'X-Gitea-Delivery': '>' }, 400, 'invalid_argument'],
  ])('rejects %s and stores nothing', async (_name, change, status, code) => {
    const before = await inboxCount();
    const answer = await run.fetch('/webhooks/gitea', delivery(change));
    expect([answer.status, answer.body.details.code]).toEqual([status, code]);
    expect(await inboxCount()).toBe(before);
  });

  test('returns 413 for more than 1 MiB', async () => {
    const answer = await run.fetch('/webhooks/gitea', delivery({}, `{"a":"${'x'.repeat(1024 * 1024)}"}`));
    expect([answer.status, answer.body.details.code]).toEqual([413, 'too_large']);
  });

  test('accepts 1 MiB', async () => {
    const frame = '{"a":""}';
    const answer = await run.fetch(
      '/webhooks/gitea',
      delivery({}, `{"a":"${'x'.repeat(1024 * 1024 - frame.length)}"}`),
    );
    expect(answer.status).toBe(202);
  });

  test('returns 405 for GET', async () => {
    const answer = await run.fetch('/webhooks/gitea');
    expect([answer.status, answer.headers.get('allow')]).toEqual([405, 'POST, OPTIONS']);
  });

  test('returns 503 when no secret is configured', async () => {
    await using disabled = await runGateway({ webhookSecrets: [] });
    const answer = await disabled.fetch('/webhooks/gitea', delivery());
    expect([answer.status, answer.body.details.code]).toEqual([503, 'disabled']);
  });

  test('accepts both secrets during a rotation', async () => {
    await using rotating = await runGateway({ webhookSecrets: ['new', WEBHOOK_SECRET] });
    const old = await rotating.fetch('/webhooks/gitea', delivery());
    const renewed = await rotating.fetch(
      '/webhooks/gitea',
      delivery({ 'X-Gitea-Signature': signatureOf('new', Buffer.from(body)) }),
    );
    expect([old.status, renewed.status]).toEqual([202, 202]);
  });

  test('limits deliveries with a wrong signature per address, but not signed ones', async () => {
    await using strict = await runGateway({ requestsPerMinute: 2 });
    const wrong = () => strict.fetch('/webhooks/gitea', delivery({ 'X-Gitea-Signature': '' }));
    const statuses = [(await wrong()).status, (await wrong()).status, (await wrong()).status];
    expect(statuses).toEqual([401, 401, 429]);
    expect((await strict.fetch('/webhooks/gitea', delivery())).status).toBe(202);
  });

  test('returns 503 when the stream is missing, and 202 for the same delivery later', async () => {
    await using alone = await runGateway();
    await alone.other.jsm.streams.delete('WHOOSH_INBOX');
    const sent = delivery();
    const refused = await alone.fetch('/webhooks/gitea', sent);
    expect([refused.status, refused.body.details.code]).toEqual([503, 'unavailable']);
    await alone.other.ensureStreams(['WHOOSH_INBOX']);
    expect((await alone.fetch('/webhooks/gitea', sent)).status).toBe(202);
    expect(await inboxCount(alone)).toBe(1);
  });

  test('returns 503 when the stream is full', async () => {
    await using full = await runGateway();
    const { config } = await full.other.jsm.streams.info('WHOOSH_INBOX');
    await full.other.jsm.streams.update('WHOOSH_INBOX', { ...config, max_msgs: 1 });
    expect((await full.fetch('/webhooks/gitea', delivery())).status).toBe(202);
    const refused = await full.fetch('/webhooks/gitea', delivery());
    expect([refused.status, refused.body.details.code]).toEqual([503, 'unavailable']);
  });
});
