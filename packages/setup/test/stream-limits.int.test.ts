import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Bus, connectBus } from '@whoosh/bus';
import { STREAMS } from '@whoosh/contracts';
import { Registry } from '@whoosh/lifecycle/telemetry';
import { quietLog, startNats, type TestNats } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { prepareStreams } from '../src/prepare-streams.ts';

const MIB = 1024 * 1024;
const log = quietLog();

/** A server that may use as much of the disk as `limit` says at its start. */
async function startSmallNats(limit: { mib: number }, resources: AsyncDisposableStack): Promise<TestNats> {
  const { path } = resources.use(await mkdtempDisposable(join(tmpdir(), 'whoosh-store-')));
  const nats = await startNats({
    jetstream: false,
    get config() {
      return `jetstream { store_dir: "${path}", max_file_store: ${limit.mib * MIB} }`;
    },
  });
  return resources.use(nats);
}

async function open({ url }: TestNats, storageMib?: number): Promise<Bus> {
  const registry = new Registry();
  return await connectBus({ servers: url, service: 'setup', profile: 'agent', storageMib, log, registry });
}

async function setUp(nats: TestNats, storageMib?: number): Promise<Record<string, number>> {
  await using bus = await open(nats, storageMib);
  await prepareStreams(bus, { installationId: undefined, log });
  const streams = await Array.fromAsync(bus.jsm.streams.list());
  return Object.fromEntries(streams.map(({ config }) => [config.name, config.max_bytes / MIB]));
}

test('all streams fit into 1 GiB, also after a start that has failed with larger limits', async () => {
  await using resources = new AsyncDisposableStack();
  const nats = await startSmallNats({ mib: 1_024 }, resources);
  await expect(setUp(nats, 2_400)).rejects.toThrow(
    /cannot reserve \d+ MiB for the stream WHOOSH_.*WHOOSH_NATS_STORAGE_MIB/,
  );
  expect(Object.keys(await setUp(nats)).toSorted()).toEqual(Object.keys(STREAMS).toSorted());
});

test('lower limits delete no message, and a service does not change the limits', async () => {
  await using nats = await startNats();
  await using bus = await open(nats);
  expect(await setUp(nats, 4_096)).toMatchObject({ WHOOSH_DEAD: 334, WHOOSH_INBOX: 334 });
  for (let sent = 0; sent < 24; sent += 1) await bus.js.publish('whoosh.v1.dead.x', Buffer.alloc(MIB));
  await bus.js.publish('whoosh.v1.inbox.gitea.x', 'a delivery');
  expect(await setUp(nats, 256)).toMatchObject({ WHOOSH_DEAD: 334, WHOOSH_INBOX: 20 });
  await bus.ensureStreams(['WHOOSH_DEAD', 'WHOOSH_INBOX']);
  expect(await bus.jsm.streams.info('WHOOSH_DEAD')).toMatchObject({
    config: { max_bytes: 334 * MIB },
    state: { messages: 24 },
  });
  expect(await bus.jsm.streams.info('WHOOSH_INBOX')).toMatchObject({
    config: { max_bytes: 20 * MIB },
    state: { messages: 1 },
  });
});

test('streams with large limits still work when the disk has become too small for these limits', async () => {
  await using resources = new AsyncDisposableStack();
  const limit = { mib: 20_000 };
  const nats = await startSmallNats(limit, resources);
  expect(await setUp(nats, 12_544)).toMatchObject({ WHOOSH_EVENTS: 4_096 });
  await using bus = await open(nats);
  await bus.js.publish('whoosh.v1.dead.x', 'before');
  limit.mib = 2_000;
  await nats.restart();
  await setUp(nats);
  await bus.flush();
  await bus.js.publish('whoosh.v1.dead.x', 'after');
  expect((await bus.jsm.streams.info('WHOOSH_DEAD')).state.messages).toBe(2);
});
