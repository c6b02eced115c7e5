import { once } from 'node:events';
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ConfigError } from '@whoosh/lifecycle/config';
import { Registry } from '@whoosh/lifecycle/telemetry';
import { freePort, until } from '@whoosh/testkit';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { BeatDriverThread } from '../src/beat-driver-thread.ts';
import { type DriverSettings, type DriverEvent, type DriverSnapshot } from '../src/beat-driver/messages.ts';
import { PulseMetrics } from '../src/metrics.ts';
import { RefusalLog } from '../src/refusal-log.ts';

// Each test starts a thread with a Raft node, on a machine with other work.
vi.setConfig({ testTimeout: 120_000 });

let directory = '';
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'whoosh-refused-'));
});
afterAll(async () => rm(directory, { recursive: true, force: true }));

const HOST = '127.0.0.1';

async function settings(changes: Partial<DriverSettings> = {}): Promise<DriverSettings> {
  const raftBind = changes.raftBind ?? { host: HOST, port: await freePort() };
  return {
    cluster: 'c',
    node: 'n1',
    version: '0',
    directory: join(directory, 'n1'),
    peers: [{ name: changes.node ?? 'n1', ...raftBind }],
    raftBind,
    raftProtection: {},
    // No server listens there. The start does not wait for NATS.
    natsServers: [`nats://${HOST}:${await freePort()}`],
    natsAuth: undefined,
    subject: 'backbeat.c.beat',
    tempoBpm: 120,
    barLength: 4,
    limits: { minBpm: 0.1, maxBpm: 1_000 },
    ...changes,
  };
}

async function start(
  changes: Partial<DriverSettings> = {},
  onEvent: (event: DriverEvent) => void = () => undefined,
): Promise<BeatDriverThread> {
  return BeatDriverThread.start(await settings(changes), onEvent, (failure) =>
    expect.unreachable(failure.message),
  );
}

/** The error that an operator reads. */
async function refusal(changes: Partial<DriverSettings>): Promise<string> {
  const failure: unknown = await start(changes).then(
    () => undefined,
    (cause: unknown) => cause,
  );
  if (!(failure instanceof ConfigError)) throw new Error('not refused', { cause: failure });
  return failure.problems.join('\n');
}

test('names the solution when the folder is in use or has the data of another cluster or node', async () => {
  const peer = { name: 'n2', host: HOST, port: await freePort() };
  const several = (node: string): Partial<DriverSettings> => ({
    node,
    raftProtection: { secret: 'a secret' },
    peers: [{ name: 'n1', host: HOST, port: peer.port + 1 }, peer],
  });
  {
    await using running = await start();
    expect(await refusal({})).toMatch(
      /^BACKBEAT_DATA_DIR: .* in use .* set BACKBEAT_DATA_DIR \(--data-dir\)\.$/,
    );
    expect(await running.ask({ op: 'snapshot' })).toMatchObject({ snapshot: { role: 'leader' } });
  }
  expect(await refusal({ cluster: 'd' })).toMatch(
    /^BACKBEAT_DATA_DIR: .* data of cluster c, but this cluster is d\./,
  );
  expect(await refusal(several('n2'))).toMatch(
    /^BACKBEAT_NODE: .* data of node n1, but this node is n2\. Set BACKBEAT_NODE=n1 /,
  );
});

test('a single node continues the beat of its data under another name', async () => {
  const own = join(directory, 'renamed');
  const epochs: (number | null)[] = [];
  for (const node of ['container-1', 'container-2']) {
    await using running = await start({ node, directory: own, peers: [{ name: node, host: HOST, port: 1 }] });
    await until(async () => {
      const reply = await running.ask({ op: 'snapshot' });
      if (reply.kind !== 'snapshot' || reply.snapshot.epoch === null) return false;
      return epochs.push(reply.snapshot.epoch) > 0;
    });
  }
  expect(epochs[1]).toBe(epochs[0]);
});

test('rejects a damaged log, but not one with an incomplete last write', async () => {
  const own = join(directory, 'damaged');
  await (await start({ directory: own }))[Symbol.asyncDispose]();
  const names = (await readdir(own)).filter((name) => name.startsWith('log-'));
  const path = join(own, names.toSorted().at(-1) ?? '');
  const sound = await readFile(path);

  // A crash during a write leaves this.
  await writeFile(path, Buffer.concat([sound, Buffer.alloc(5, 1)]));
  await (await start({ directory: own }))[Symbol.asyncDispose]();

  const bytes = await readFile(path);
  bytes[Math.floor(sound.byteLength / 3)]! ^= 1;
  await writeFile(path, bytes);
  expect(await refusal({ directory: own })).toMatch(
    /^BACKBEAT_DATA_DIR: in .* damaged: .*\. Restore the folder/,
  );
});

test('names a folder that cannot be created', async () => {
  const file = join(directory, 'file');
  await writeFile(file, '');
  const places = [file, join(file, 'below'), ...(process.platform === 'linux' ? ['/proc/none/below'] : [])];
  const refusals = await Promise.all(places.map(async (place) => refusal({ directory: place })));
  for (const text of refusals) {
    expect(text).toMatch(/^BACKBEAT_DATA_DIR: cannot write to .* \(E\w+\)\. Choose a folder/);
  }
});

test('names a Raft address that is in use or belongs to another machine', async () => {
  const others = createServer().listen(0, HOST);
  await once(others, 'listening');
  try {
    const { port } = others.address() as AddressInfo;
    const peer = { name: 'n2', host: HOST, port: await freePort() };
    const at = (host: string): Partial<DriverSettings> => ({
      directory: join(directory, 'bound'),
      raftBind: { host, port },
      raftProtection: { secret: 'a secret' },
      peers: [{ name: 'n1', host, port }, peer],
    });
    expect(await refusal(at(HOST))).toBe(
      `BACKBEAT_RAFT_BIND: another process listens on ${HOST}:${port}. Choose a free port, and use it in BACKBEAT_RAFT_PEERS too.`,
    );
    // Reserved for documentation, so no machine has it.
    expect(await refusal(at('192.0.2.1'))).toMatch(
      /^BACKBEAT_RAFT_BIND: cannot listen on .*\. Set an address of this machine/,
    );
  } finally {
    others.close();
  }
});

/** A node with the metrics and the log of the service. */
async function watched(changes: Partial<DriverSettings>) {
  const registry = new Registry();
  const metrics = new PulseMetrics(registry);
  const lines: { reason: string; check: string }[] = [];
  const warn = (fields: { reason: string; check: string }): unknown => lines.push(fields);
  const log = new RefusalLog('n', { warn } as never);
  const thread = await start(changes, (event) => {
    metrics.handle(event);
    log.handle(event, performance.now());
  });
  return {
    lines,
    metrics: async () => registry.metrics(),
    snapshot: async (): Promise<DriverSnapshot> => {
      const reply = await thread.ask({ op: 'snapshot' });
      return reply.kind === 'snapshot' ? reply.snapshot : expect.unreachable(reply.kind);
    },
    [Symbol.asyncDispose]: async () => thread[Symbol.asyncDispose](),
  };
}

test.concurrent.each([
  { odd: 'secrets', reason: 'unauthenticated', flag: '--raft-secret' },
  { odd: 'peers', reason: 'foreign', flag: '--raft-peers' },
])('reports a peer with other $odd in metrics, log and status', async ({ odd, reason, flag }) => {
  const [n1, n2, n3] = await Promise.all(
    ['n1', 'n2', 'n3'].map(async (name) => ({ name, host: HOST, port: await freePort() })),
  );
  if (n1 === undefined || n2 === undefined || n3 === undefined) throw new Error('three ports');
  const at = ({ name, host, port }: typeof n1): Partial<DriverSettings> => ({
    node: name,
    directory: join(directory, `${odd}-${name}`),
    raftBind: { host, port },
    raftProtection: { secret: 'one' },
    peers: [n1, n2],
  });
  await using first = await watched(at(n1));
  await using second = await watched({
    ...at(n2),
    ...(odd === 'secrets' && { raftProtection: { secret: 'another' } }),
    ...(odd === 'peers' && { peers: [n1, n2, n3] }),
  });
  const expected = [
    { node: first, saw: reason },
    { node: second, saw: 'rejected_by_peer' },
  ];
  for (const { node, saw } of expected) {
    await until(async () => (await node.metrics()).includes(`backbeat_raft_refused_total{reason="${saw}"}`), {
      timeoutMs: 30_000,
      describe: `${saw} to be counted`,
    });
    await until(() => node.lines.find((line) => line.reason === saw)?.check.includes(flag), {
      describe: `a line that names ${flag}`,
    });
    const told = await until(async () => (await node.snapshot()).reason?.includes(flag), {
      timeoutMs: 30_000,
      describe: 'the status to say so',
    });
    expect(told).toBe(true);
  }
});
