/** Sends events to real HTTP servers that answer, hang, reject and restart. */
import { createHmac, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingHttpHeaders, type ServerResponse } from 'node:http';
import { type AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { expect, test } from 'vitest';
import { connectBus } from '@whoosh/bus';
import { newRegistry, openLog } from '@whoosh/lifecycle/telemetry';
import { until } from '@whoosh/testkit';
import { type Receiver } from '../src/domain/webhook-request.ts';
import { sendEvents } from '../src/receivers/send-events.ts';
import { runGateway, type RunningGateway, token } from './running-gateway.ts';

const SECRET = 'the-secret-that-signs-the-webhooks';
const RETRY = { baseMs: 1, maxMs: 50 };

interface Received {
  readonly path: string;
  readonly headers: IncomingHttpHeaders;
  readonly body: { readonly id: string; readonly data: unknown };
}

interface TestReceiver extends AsyncDisposable {
  readonly url: string;
  readonly port: number;
  readonly received: Received[];
}

/** A receiver that stores each event and answers it with `answer`. */
async function startReceiver(
  answer: (response: ServerResponse, event: Received) => void,
  port = 0,
): Promise<TestReceiver> {
  const received: Received[] = [];
  const server = createServer((request, response) => {
    void json(request).then((body) => {
      const event = { path: request.url ?? '', headers: request.headers, body: body as Received['body'] };
      received.push(event);
      answer(response, event);
    });
  }).listen(port, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address() as AddressInfo;
  return {
    url: `http://127.0.0.1:${address.port}`,
    port: address.port,
    received,
    async [Symbol.asyncDispose]() {
      server.closeAllConnections();
      server.close();
      await once(server, 'close');
    },
  };
}

const accept = (response: ServerResponse) =>
  response.writeHead(200).end('{"message":"Workflow was started"}');
const named = (name: string, url: string, isN8n = false): Receiver => ({ name, url, isN8n });

/** Starts the sender of a gateway process, beside the running gateway. Resolves when NATS knows all receivers. */
async function startSender(on: RunningGateway, receivers: readonly Receiver[], lines: string[] = []) {
  const stack = new AsyncDisposableStack();
  const registry = newRegistry('gateway');
  const log = openLog({
    service: 'gateway',
    level: 'debug',
    pretty: false,
    destination: { write: (line) => void lines.push(line) },
  });
  const bus = stack.use(
    await connectBus({ servers: on.nats.url, service: 'gateway', profile: 'beat', log, registry }),
  );
  const stopping = new AbortController().signal;
  const sent = stack.use(
    sendEvents({ bus, receivers, secret: SECRET, log, registry, stopping, retry: RETRY }),
  );
  await until(
    async () => {
      const consumers = await Promise.all(
        receivers.map(({ name }) =>
          bus.jsm.consumers.info('WHOOSH_EVENTS', `receiver-${name}`).catch(() => undefined),
        ),
      );
      return consumers.every((info) => info !== undefined && info.num_waiting > 0);
    },
    { describe: 'the receivers wait for events' },
  );
  return { sent, registry, [Symbol.asyncDispose]: () => stack.disposeAsync() };
}

async function publish(on: RunningGateway, name: string, data: unknown = {}): Promise<string> {
  const id = randomUUID();
  await on.other.publishToStream(
    `whoosh.v1.event.${name}.x`,
    { id, type: `whoosh.${name}.v1`, data },
    { id },
  );
  return id;
}

const idsOf = ({ received }: TestReceiver) => received.map(({ body }) => body.id);

test('n8n gets each event at its own address, signed, and an event without a workflow is skipped', async () => {
  await using n8n = await startReceiver((response, { path }) => {
    if (path === '/webhook/whoosh/council.active') accept(response);
    else
      response
        .writeHead(404)
        .end('{"code":404,"message":"The requested webhook is not registered.","hint":""}');
  });
  await using on = await runGateway();
  await using sender = await startSender(on, [named('n8n', n8n.url, true)]);
  await publish(on, 'task.opened');
  const id = await publish(on, 'council.active', { name: 'Grüße' });
  // The event without a workflow comes several times.
  await until(() => new Set(idsOf(n8n)).size === 2, { describe: 'both events arrived' });
  const council = n8n.received.find(({ body }) => body.id === id);
  const { 'x-whoosh-timestamp': timestamp, 'x-whoosh-signature': signature } = council?.headers ?? {};
  const signed = `${String(timestamp)}.${JSON.stringify(council?.body)}`;
  expect(signature).toBe(`sha256=${createHmac('sha256', SECRET).update(signed).digest('hex')}`);
  expect(council?.headers).toMatchObject({ 'x-whoosh-event': 'council.active', 'x-whoosh-event-id': id });
  const settled = async () =>
    (await on.other.jsm.consumers.info('WHOOSH_EVENTS', 'receiver-n8n')).num_ack_pending === 0;
  await until(settled, { describe: 'both events are done' });
  expect(sender.sent.states()).toEqual({ 'receiver n8n': 'ok' });
});

test('a receiver that hangs and one that is down do not delay the others', async () => {
  await using hanging = await startReceiver(() => undefined);
  await using good = await startReceiver(accept);
  const gone = await startReceiver(accept);
  await gone[Symbol.asyncDispose]();
  await using on = await runGateway();
  await using sender = await startSender(on, [
    named('hanging', hanging.url),
    named('gone', gone.url),
    named('good', good.url),
  ]);
  const ids = [];
  for (let count = 0; count < 30; count += 1) ids.push(await publish(on, 'task.changed'));
  await until(() => good.received.length === 30, { describe: 'the good receiver has all events' });
  expect(idsOf(good).toSorted()).toEqual(ids.toSorted());
  expect(hanging.received.length).toBeLessThan(30);
  await until(() => sender.sent.states()['receiver gone'] !== 'ok', { describe: 'the failure is reported' });
  expect(sender.sent.states()).toMatchObject({
    'receiver gone': 'The receiver cannot be reached: ECONNREFUSED.',
    'receiver good': 'ok',
  });
  // The receiver comes back at the same address and gets what it has missed.
  await using back = await startReceiver(accept, gone.port);
  await until(() => new Set(idsOf(back)).size === 30, {
    describe: 'the missed events arrived',
    timeoutMs: 30_000,
  });
});

test('a receiver that asks for a pause gets no event before its end', async () => {
  let openAt: number | undefined;
  await using limited = await startReceiver((response) => {
    openAt ??= Math.ceil(Date.now() / 1_000) * 1_000 + 2_000;
    if (Date.now() >= openAt) accept(response);
    else response.writeHead(429, { 'retry-after': new Date(openAt).toUTCString() }).end('Slow down');
  });
  await using on = await runGateway();
  await using sender = await startSender(on, [named('limited', limited.url)]);
  const first = await publish(on, 'task.opened');
  expect(await until(() => sender.sent.problemOf('limited'))).toBe('The receiver answered 429: Slow down.');
  const second = await publish(on, 'task.opened');
  await until(() => idsOf(limited).length >= 3 && sender.sent.problemOf('limited') === undefined);
  expect(idsOf(limited).toSorted()).toEqual([first, first, second].toSorted());
});

test('another process continues where a killed one stopped', async () => {
  await using receiver = await startReceiver(accept);
  await using on = await runGateway();
  const first = await startSender(on, [named('one', receiver.url)]);
  const before = await publish(on, 'task.opened');
  await until(() => receiver.received.length === 1, { describe: 'the first event arrived' });
  await first[Symbol.asyncDispose]();
  const missed = await publish(on, 'task.closed');
  await using _second = await startSender(on, [named('one', receiver.url)]);
  await until(() => receiver.received.length === 2, { describe: 'the missed event arrived' });
  expect(idsOf(receiver)).toEqual([before, missed]);
});

test('a rejected event becomes a dead letter, and an operator replays it for this receiver only', async () => {
  let isBroken = true;
  await using picky = await startReceiver((response) =>
    isBroken ? response.writeHead(422).end() : accept(response),
  );
  await using other = await startReceiver(accept);
  const receivers = [named('picky', `${picky.url}/token-in-the-address`), named('other', other.url)];
  await using on = await runGateway({ receivers });
  const lines: string[] = [];
  await using _sender = await startSender(on, receivers, lines);
  const id = await publish(on, 'council.failed');
  const admin = await token('admin');
  const list = async () =>
    (await on.fetch('/api/v1/dead-letters?consumer=receiver.picky', { token: admin })).body.data;
  await until(async () => (await list()).items.length === 1, { describe: 'the dead letter' });
  const [letter] = (await list()).items;
  expect(letter).toMatchObject({
    subject: 'whoosh.v1.event.council.failed.x',
    reason: 'council.failed was not delivered. The receiver answered 422.',
    attempts: 8,
    is_replayable: true,
  });
  expect(lines.join('')).toContain('event not delivered to its receiver');
  expect(lines.join('')).not.toMatch(/token-in-the-address|the-secret-that-signs/);

  isBroken = false;
  const replayed = await on.fetch(`/api/v1/dead-letters/${letter.id}/replay`, {
    method: 'POST',
    token: admin,
  });
  expect(replayed.status).toBe(202);
  await until(() => picky.received.length === 9, { describe: 'the replayed event' });
  expect(picky.received.at(-1)).toMatchObject({
    body: { id },
    headers: { 'x-whoosh-event': 'council.failed' },
  });
  expect(idsOf(other)).toEqual([id]);
});

test('a dead letter of a removed receiver stays, because nobody would get its replay', async () => {
  await using on = await runGateway();
  await on.other.publishToStream('whoosh.v1.dead.receiver.old', { type: 'x' }, { id: 'one' });
  const admin = await token('admin');
  const [letter] = (await on.fetch('/api/v1/dead-letters', { token: admin })).body.data.items;
  expect(letter).toMatchObject({ consumer: 'receiver.old', is_replayable: false });
  const answer = await on.fetch(`/api/v1/dead-letters/${letter.id}/replay`, { method: 'POST', token: admin });
  expect([answer.status, answer.body.error]).toEqual([412, expect.stringContaining('receiver old')]);
  expect((await on.fetch('/api/v1/dead-letters', { token: admin })).body.data.items).toHaveLength(1);
});

test('a receiver gets new events again after NATS has lost its store', async () => {
  await using receiver = await startReceiver(accept);
  await using run = await runGateway();
  await using _ = await startSender(run, [named('other', receiver.url)]);
  await run.nats.restart({ losesStore: true });
  const sent: unknown[] = [];
  const arrives = async () => {
    sent.push(await publish(run, 'task.opened').catch(() => undefined));
    return receiver.received.length > 0;
  };
  await until(arrives, { everyMs: 500, timeoutMs: 50_000 });
  expect(sent).toContain(idsOf(receiver)[0]);
});
