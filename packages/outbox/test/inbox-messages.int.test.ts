import { randomUUID } from 'node:crypto';
import { CONSUMERS, INBOX_PREFIX } from '@whoosh/contracts';
import { startTracing, traceHeaders, withRemoteTrace } from '@whoosh/lifecycle/telemetry';
import { until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { type InboxMessage } from '../src/index.ts';
import { InboxEnvironment } from './inbox-environment.ts';

test('a webhook delivery comes as bytes with its headers, and leaves the stream when it is stored', async () => {
  await using environment = await InboxEnvironment.start();
  await environment.bus.ensureStreams(['WHOOSH_INBOX']);
  const messages: InboxMessage[] = [];
  await using replica = await environment.replica(() => Promise.resolve());
  await replica.inbox.consume(
    CONSUMERS['monitor-inbox'],
    (message) => Promise.resolve(void messages.push(message)),
    {
      entityOf: ({ headers }) => headers['X-Gitea-Event'],
    },
  );
  const id = randomUUID();
  const headers = { 'X-Gitea-Event': 'issues' };
  await environment.bus.publishToStream(`${INBOX_PREFIX}.${id}`, Uint8Array.of(1, 0, 255), { id, headers });
  await until(() => messages.length === 1);
  expect(messages[0]).toMatchObject({
    entity: 'issues',
    eventId: id,
    subject: `${INBOX_PREFIX}.${id}`,
    headers,
  });
  expect(messages.map(({ body }) => [...(body as Uint8Array)])).toEqual([[1, 0, 255]]);
  await until(async () => (await environment.bus.jsm.streams.info('WHOOSH_INBOX')).state.messages === 0);
});

test('a stop waits for the messages in work and leaves the others to the next process', async () => {
  await using environment = await InboxEnvironment.start();
  const { promise: mayEnd, resolve: end } = Promise.withResolvers<void>();
  const { promise: begun, resolve: begin } = Promise.withResolvers<void>();
  const handled: string[] = [];
  const id = randomUUID();
  const first = await environment.replica(async () => {
    begin();
    await mayEnd;
    handled.push('first');
  });
  await environment.publish(id, 'in work');
  await environment.publish(id, 'left');
  await begun;
  const stopped = first[Symbol.asyncDispose]();
  end();
  await stopped;
  await using _second = await environment.replica(() => Promise.resolve(void handled.push('second')));
  await until(() => handled.length === 2);
  expect(handled).toEqual(['first', 'second']);
});

test('the handler continues the trace of the message', async () => {
  const options = { serviceName: '', version: '', environment: '', endpoint: '', sampleRate: 0 };
  const tracing = await startTracing({ enabled: false, ...options });
  await using environment = await InboxEnvironment.start();
  const seen: unknown[] = [];
  await using _replica = await environment.replica(() => Promise.resolve(void seen.push(traceHeaders())));
  const trace = '0af7651916cd43dd8448eb211c80319c';
  await withRemoteTrace(`00-${trace}-b7ad6b7169203331-01`, () => environment.publish(randomUUID(), 'x'));
  await until(() => seen.length === 1);
  expect(seen).toMatchObject([{ traceparent: expect.stringContaining(trace) }]);
  await tracing.shutdown();
});
