import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import {
  checkSignature,
  newPrivateKey,
  readSigner,
  readTrustedKeys,
  trustedKeyLine,
} from '@whoosh/beat-signatures';
import { TestPulse } from '@whoosh/backbeat-sdk/testing';
import { type Bus, connectBus } from '@whoosh/bus';
import { backbeat } from '@whoosh/contracts';
import { newRegistry } from '@whoosh/lifecycle/telemetry';
import { compiledProgram, INHERITED_VARIABLES, quietLog, startNats, until } from '@whoosh/testkit';
import { assert, expect, test } from 'vitest';

const MAIN = compiledProgram(fileURLToPath(new URL('../src/main.ts', import.meta.url)));
const CLUSTER = 'fleet-test';
/** The first beat of the third bar. */
const LAST_BEAT = 8;

function startFleetProcess(natsUrl: string, cluster: string, ...flags: string[]): ChildProcess {
  return spawn(process.execPath, [MAIN, '--cluster', cluster, '--nats', natsUrl, ...flags], {
    env: {
      ...INHERITED_VARIABLES,
      BACKBEAT_ADMIN_PORT: '0',
      LOG_LEVEL: 'info',
      WHOOSH_OPENTELEMETRY_ENABLED: 'false',
    },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
}

/** The keys of a pulse and of a fleet, as files. */
async function signatureFiles() {
  const directory = await mkdtemp(join(tmpdir(), 'whoosh-keys-'));
  const pem = newPrivateKey();
  const king = readSigner('k1', newPrivateKey());
  const list = [trustedKeyLine(king, '@pulse'), trustedKeyLine(readSigner('sim', pem), 'sim-*')].join('\n');
  const [keyFile, listFile] = [join(directory, 'key.pem'), join(directory, 'keys')];
  await writeFile(keyFile, pem, { mode: 0o600 });
  await writeFile(listFile, list);
  return {
    king,
    policy: { keys: readTrustedKeys(list), required: true },
    flags: ['--signing-key-file', keyFile, '--keys-file', listFile, '--require-signatures'],
    [Symbol.asyncDispose]: () => rm(directory, { recursive: true, force: true }),
  };
}

test('a fleet sends signed claims on every beat, misbehaves like its workload, and stops on SIGTERM', async () => {
  await using signatures = await signatureFiles();
  await using nats = await startNats();
  await using bus = await connectBus({
    servers: nats.url,
    service: 'test',
    profile: 'beat',
    log: quietLog(),
    registry: newRegistry('test'),
  });
  await bus.ensureStreams(['BACKBEAT_BEATS', 'BACKBEAT_CLAIMS']);
  const valid = new Map<string, number>();
  const copies = new Map<string, number>();
  const broken: string[] = [];
  const verdicts = new Set<string>();
  bus.connection.subscribe(backbeat.claims.subject.at({ cluster: CLUSTER, agent: 'x' }).replace(/x$/, '*'), {
    callback: (_failure, message) => {
      const agent = message.subject.split('.').at(-1) ?? '';
      const said = { payload: message.data, headers: message.headers, nowMs: Date.now() };
      verdicts.add(checkSignature(signatures.policy, agent, said));
      const read = backbeat.StatusClaim.safeParse(message.json());
      if (!read.success || read.data.agent_id !== agent) {
        broken.push(message.string());
        return;
      }
      valid.set(agent, (valid.get(agent) ?? 0) + 1);
      const key = message.string();
      copies.set(key, (copies.get(key) ?? 0) + 1);
    },
  });
  await bus.flush();
  using pulse = new TestPulse({
    connection: bus.connection,
    clusterId: CLUSTER,
    tempoBpm: 600,
    signer: signatures.king,
  });
  pulse.start();

  const fleet = startFleetProcess(
    nats.url,
    CLUSTER,
    '--agents',
    '40',
    '--seed',
    '7',
    '--score',
    workloadFile('restless'),
    ...signatures.flags,
  );
  const exited = once(fleet, 'exit');
  fleet.stdout?.resume();
  try {
    await until(() => valid.size === 40 && [...valid.values()].every((claims) => claims >= 5), {
      timeoutMs: 30_000,
      describe: 'five valid claims of each agent',
    });
    await until(() => broken.length > 0 && [...copies.values()].some((times) => times === 2), {
      timeoutMs: 20_000,
      describe: 'a lie and a claim sent twice',
    });
    const { state } = await bus.jsm.streams.info('BACKBEAT_CLAIMS');
    expect(state.messages).toBeGreaterThan(200);
  } finally {
    fleet.kill('SIGTERM');
  }
  expect(await exited).toEqual([0, null]);
  expect([...verdicts]).toEqual(['ok']);
});

test('two fleets with the same seed and beats send the same bytes', { timeout: 240_000 }, async () => {
  // A fleet that gets too little processor time holds claims back, and reports that. Then longer beats are needed.
  const claims = (await runTwoFleets(120)) ?? (await runTwoFleets(40)) ?? (await runTwoFleets(12));
  assert(claims !== undefined, 'the fleets have held claims back at every tempo');
  const [first, second] = claims;
  // The fleets stop at different moments of the third bar. Its late claims have the index of the beat before it.
  for (let beat = 0; beat < LAST_BEAT - 1; beat += 1) {
    const said = first.get(beat) ?? '';
    expect(said.split('\n').length).toBeGreaterThan(250);
    expect(second.get(beat)).toBe(said);
  }
});

/** The claims of each fleet by their beat. Undefined when a fleet has held any back. */
async function runTwoFleets(tempoBpm: number) {
  await using nats = await startNats();
  await using bus = await connectBus({
    servers: nats.url,
    service: 'test',
    profile: 'beat',
    log: quietLog(),
    registry: newRegistry('test'),
  });
  await bus.ensureStreams(['BACKBEAT_BEATS', 'BACKBEAT_CLAIMS']);
  const clusters = ['fleet-a', 'fleet-b'] as const;
  const fleets = clusters.map((cluster) => {
    const flags = ['--agents', '300', '--seed', '11', '--workload', workloadFile('restless')];
    return startFleetProcess(nats.url, cluster, ...flags);
  });
  const exits = fleets.map((fleet) => once(fleet, 'close'));
  let log = '';
  for (const fleet of fleets) fleet.stdout?.on('data', (chunk) => (log += String(chunk)));
  try {
    // The simulation begins with the first beat, so both fleets must receive it.
    await Promise.all(fleets.map((fleet) => started(fleet)));
    using pulses = new DisposableStack();
    for (const clusterId of clusters) {
      const pulse = pulses.use(new TestPulse({ connection: bus.connection, clusterId, tempoBpm }));
      pulse.start();
    }
    await until(
      async () =>
        (await claimsOf(bus, 'fleet-a')).has(LAST_BEAT) && (await claimsOf(bus, 'fleet-b')).has(LAST_BEAT),
      {
        timeoutMs: 90_000,
        everyMs: 200,
        describe: 'two bars of claims',
      },
    );
  } finally {
    for (const fleet of fleets) fleet.kill('SIGTERM');
  }
  expect(await Promise.all(exits)).toEqual([
    [0, null],
    [0, null],
  ]);
  const held = log
    .split('\n')
    .filter((line) => line.includes('fleet ended'))
    .map((line) => (JSON.parse(line) as { held: number }).held);
  expect(held).toEqual([expect.any(Number), expect.any(Number)]);
  if (held.some((count) => count > 0)) return undefined;
  return [await claimsOf(bus, 'fleet-a'), await claimsOf(bus, 'fleet-b')] as const;
}

/** Resolves when the fleet handles beats. After the subscription alone, it could miss the first one. */
async function started(fleet: ChildProcess): Promise<void> {
  const plays = Promise.withResolvers<void>();
  let said = '';
  fleet.stdout?.on('data', (chunk) => {
    if (said.length < 100_000) said += String(chunk);
    if (said.includes('fleet started')) plays.resolve();
  });
  fleet.once('exit', () => plays.reject(new Error(`the fleet ended: ${said}`)));
  await plays.promise;
}

/** The claims of a cluster by their beat, sorted, without timestamps. */
async function claimsOf(bus: Bus, cluster: string): Promise<Map<number, string>> {
  const filter = backbeat.claims.subject.at({ cluster, agent: 'x' }).replace(/x$/, '*');
  const consumer = await bus.js.consumers.get('BACKBEAT_CLAIMS', { filter_subjects: filter });
  const { num_pending: pending } = await consumer.info();
  const beats = new Map<number, string[]>();
  if (pending > 0) {
    for await (const message of await consumer.fetch({ max_messages: pending, expires: 5_000 })) {
      const { hlc: _hlc, ...said } = message.json<{ hlc: string; beat_index: number }>();
      const text = `${message.subject.split('.').at(-1)} ${JSON.stringify(said)}`;
      beats.set(said.beat_index, [...(beats.get(said.beat_index) ?? []), text]);
    }
  }
  return new Map([...beats].map(([beat, lines]) => [beat, lines.toSorted().join('\n')]));
}

test('an invalid workload is rejected at the start, with file and line', async () => {
  const fleet = spawn(process.execPath, [MAIN, '--workload', workloadFile('broken'), '--admin-port', '0'], {
    env: { ...INHERITED_VARIABLES, WHOOSH_OPENTELEMETRY_ENABLED: 'false' },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const said: string[] = [];
  for (const stream of [fleet.stdout, fleet.stderr]) stream?.on('data', (chunk) => said.push(String(chunk)));
  const [code] = (await once(fleet, 'close')) as [number];
  expect(code).toBe(1);
  expect(said.join('')).toMatch(/broken\.yaml:\d+:3: promises\.broken is "often"; valid: a share/);
});

function workloadFile(name: string): string {
  return fileURLToPath(new URL(`workloads/${name}.yaml`, import.meta.url));
}
