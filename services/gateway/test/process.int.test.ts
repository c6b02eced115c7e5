import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { type AddressInfo } from 'node:net';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { newPrivateKey, readSigner, trustedKeyLine } from '@whoosh/beat-signatures';
import { TestPulse } from '@whoosh/backbeat-sdk/testing';
import { connectBus } from '@whoosh/bus';
import { newRegistry } from '@whoosh/lifecycle/telemetry';
import { compiledProgram, INHERITED_VARIABLES, quietLog, startNats, until } from '@whoosh/testkit';
import { SERVICE_TOKEN, token } from './running-gateway.ts';

const MAIN = compiledProgram(fileURLToPath(new URL('../src/main.ts', import.meta.url)));
const ENVIRONMENT = {
  ...INHERITED_VARIABLES,
  WHOOSH_AUTH_JWT_SECRET: 'a-secret-of-at-least-32-characters!',
  WHOOSH_AUTH_SERVICE_TOKENS: `another, ${SERVICE_TOKEN}`,
  WHOOSH_SERVER_LISTEN_ADDR: '127.0.0.1:0',
  WHOOSH_GATEWAY_ADMIN_PORT: '0',
  WHOOSH_OPENTELEMETRY_ENABLED: 'false',
};

function start(env: Record<string, string | undefined>) {
  const child = spawn(process.execPath, [MAIN], {
    env: { ...ENVIRONMENT, ...env },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const complaints: string[] = [];
  child.stderr.on('data', (text: Buffer) => complaints.push(text.toString()));
  const exited = once(child, 'exit') as Promise<[number | null]>;
  async function* lines(message?: string): AsyncGenerator<Record<string, unknown>, undefined> {
    for await (const line of createInterface(child.stdout)) {
      const fields = JSON.parse(line) as Record<string, unknown>;
      if (message === undefined || fields['msg'] === message) yield fields;
    }
  }
  return {
    child,
    exited,
    complaints,
    lines,
    async line(message: string): Promise<Record<string, unknown>> {
      for await (const fields of lines(message)) return fields;
      throw new Error(`the process ended without saying "${message}": ${complaints.join('')}`);
    },
    async [Symbol.asyncDispose]() {
      child.kill('SIGKILL');
      await exited;
    },
  };
}

test('the process serves requests, has its metrics on the admin port only, and stops cleanly with an open event stream', async () => {
  await using nats = await startNats();
  await using gateway = start({ NATS_URL: nats.url });
  const lines = gateway.line('gateway is listening');
  const { port } = (await lines) as { port: number };
  const url = `http://127.0.0.1:${port}`;

  expect((await fetch(`${url}/health`)).status).toBe(200);
  expect((await fetch(`${url}/metrics`)).status).toBe(404);
  const read = await fetch(`${url}/api/v1/backbeat/status`, {
    headers: { Authorization: `Bearer ${SERVICE_TOKEN}` },
  });
  expect(read.status).toBe(200);

  const bearer = await token('user');
  const stream = await fetch(`${url}/api/v1/events`, { headers: { Authorization: `Bearer ${bearer}` } });
  expect(stream.status).toBe(200);
  const ended = stream.text();
  gateway.child.stdout.resume();
  gateway.child.kill('SIGTERM');
  expect(await ended).toContain('retry:');
  const [code] = await gateway.exited;
  expect(code).toBe(0);
});

test('the process serves requests and stops cleanly while the collector of traces never answers', async () => {
  const collector = createServer().listen(0, '127.0.0.1');
  await once(collector, 'listening');
  const request = once(collector, 'request');
  const { port: collectorPort } = collector.address() as AddressInfo;
  await using nats = await startNats();
  await using gateway = start({
    NATS_URL: nats.url,
    WHOOSH_OPENTELEMETRY_ENABLED: 'true',
    WHOOSH_OPENTELEMETRY_JAEGER_ENDPOINT: `http://127.0.0.1:${collectorPort}/v1/traces`,
  });
  const { port } = (await gateway.line('gateway is listening')) as { port: number };
  gateway.child.stdout.resume();
  const statusOf = async () => (await fetch(`http://127.0.0.1:${port}/health`)).status;
  // More spans than the process keeps.
  for (let at = 0; at < 30; at += 1) {
    const statuses = await Promise.all(Array.from({ length: 100 }, statusOf));
    expect(new Set(statuses)).toEqual(new Set([200]));
  }
  await request;
  expect(await statusOf()).toBe(200);
  gateway.child.kill('SIGTERM');
  expect(await gateway.exited).toEqual([0, null]);
  collector.close();
  collector.closeAllConnections();
});

test('logs invalid messages without their values, and not each one', async () => {
  await using nats = await startNats();
  await using gateway = start({ NATS_URL: nats.url, WHOOSH_BACKBEAT_CLUSTER_ID: 'noisy' });
  await gateway.line('gateway is listening');
  await using client = await connectBus({
    servers: nats.url,
    service: 'client',
    profile: 'beat',
    log: quietLog(),
    registry: newRegistry('client'),
  });
  const all = gateway.lines();
  const seen: Record<string, unknown>[] = [];
  /** Returns the first log line for this kind of message. `seen` contains the lines before it. */
  const first = async (kind: string): Promise<Record<string, unknown> | undefined> => {
    for (;;) {
      const known = seen.find((line) => line['kind'] === kind);
      if (known) return known;
      const { value } = await all.next();
      if (value === undefined) return undefined;
      seen.push(value);
    }
  };
  for (let at = 0; at < 200; at += 1) {
    client.publish('backbeat.noisy.claim.whoosh', { type: 'hunter2' });
    client.publish('backbeat.noisy.beat', { type: 'hunter2' });
  }
  const claim = await first('claim');
  expect(claim).toMatchObject({ msg: 'invalid message ignored', suppressed: 0 });
  expect(claim?.['reason']).toMatch(/^type: invalid_value; agent_id: invalid_type/);
  expect(await first('malformed')).toMatchObject({ msg: 'frame rejected' });
  // The first message of another kind is logged at once. All earlier messages were received before it.
  client.publish('backbeat.noisy.report', new TextEncoder().encode('{'));
  expect(await first('report')).toMatchObject({ reason: 'not JSON', suppressed: 0 });
  expect(seen.length).toBeLessThan(20);
  expect(JSON.stringify(seen)).not.toContain('hunter2');
});

test('ignores an unsigned beat when signatures are required', async () => {
  const pulse = readSigner('k1', newPrivateKey());
  await using nats = await startNats();
  await using gateway = start({
    NATS_URL: nats.url,
    WHOOSH_BACKBEAT_CLUSTER_ID: 'signed',
    BACKBEAT_KEYS: trustedKeyLine(pulse, '@pulse'),
    BACKBEAT_REQUIRE_SIGNATURES: 'true',
  });
  const { port } = (await gateway.line('gateway is listening')) as { port: number };
  const refused = gateway.line('frame rejected');
  await using bus = await connectBus({
    servers: nats.url,
    service: 'client',
    profile: 'beat',
    log: quietLog(),
    registry: newRegistry('client'),
  });
  const { connection } = bus;
  const slow = { connection, clusterId: 'signed', tempoBpm: 1 };
  using forger = new TestPulse({ ...slow, firstIndex: 8 });
  using honest = new TestPulse({ ...slow, firstIndex: 4, signer: pulse });
  forger.beat();
  expect(await refused).toMatchObject({ kind: 'unsigned' });
  gateway.child.stdout.resume();
  honest.beat();
  await until(
    async () => {
      const reply = await fetch(`http://127.0.0.1:${port}/api/v1/backbeat/status`, {
        headers: { Authorization: `Bearer ${SERVICE_TOKEN}` },
      });
      return (await reply.text()).includes('"beat_index":4');
    },
    { timeoutMs: 30_000, describe: 'the beat that was signed' },
  );
});

test('lists all configuration errors with the variable names, without values', async () => {
  await using gateway = start({
    NATS_URL: 'nats://127.0.0.1:1',
    WHOOSH_AUTH_JWT_SECRET: 'hunter2',
    WHOOSH_AUTH_SERVICE_TOKENS: '',
    WHOOSH_SERVER_LISTEN_ADDR: 'hunter2',
    WHOOSH_SERVER_ALLOWED_ORIGINS: '*',
    WHOOSH_SERVER_TRUSTED_PROXIES: 'hunter2',
  });
  const [code] = await gateway.exited;
  expect(code).toBe(1);
  const output = gateway.complaints.join('');
  for (const name of [
    'WHOOSH_AUTH_JWT_SECRET',
    'WHOOSH_AUTH_SERVICE_TOKENS',
    'WHOOSH_SERVER_LISTEN_ADDR',
    'WHOOSH_SERVER_ALLOWED_ORIGINS',
    'WHOOSH_SERVER_TRUSTED_PROXIES',
  ]) {
    expect(output).toContain(name);
  }
  expect(output).not.toContain('hunter2');
});
