import { StorageType } from '@nats-io/jetstream';
import { startNats, until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { type Bus, readConsumer } from '../src/index.ts';
import { openBus } from './open-bus.ts';

/** A restart loses this stream, so the client's first request after the reconnect fails. */
async function read(bus: Bus, signal = new AbortController().signal) {
  await bus.jsm.streams.add({ name: 'NOTES', subjects: ['note'], storage: StorageType.Memory });
  await bus.js.publish('note', 'first');
  const consumer = await bus.js.consumers.get('NOTES');
  return readConsumer(consumer, { connection: bus.connection, batchMax: 10, signal });
}

test('ends after a reconnect, also when the stream does not answer', async () => {
  await using nats = await startNats();
  await using bus = await openBus(nats.url, 'gateway', 'service');
  const messages = await read(bus);
  expect((await messages.next()).value?.string()).toBe('first');
  let isDone = false;
  void messages.next().then(({ done }) => (isDone = done === true));
  await nats.kill('SIGKILL');
  await nats.restart();
  await until(() => isDone, { describe: 'the messages end' });
});

test('ends when the signal has aborted before the start', async () => {
  await using nats = await startNats();
  await using bus = await openBus(nats.url, 'gateway', 'service');
  expect(await Array.fromAsync(await read(bus, AbortSignal.abort()))).toEqual([]);
});

test('throws when the connection is closed', async () => {
  await using nats = await startNats();
  await using bus = await openBus(nats.url, 'gateway', 'service');
  const messages = await read(bus);
  await messages.next();
  await bus.connection.close();
  await expect(messages.next()).rejects.toThrow('the consumer of NOTES ended');
});
