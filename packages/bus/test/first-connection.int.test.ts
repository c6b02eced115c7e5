import { expect, test } from 'vitest';
import { Registry } from '@whoosh/lifecycle/telemetry';
import { startNats, until } from '@whoosh/testkit';
import { type BusOptions, connectBus } from '../src/index.ts';
import { capturedLog } from './captured-log.ts';

const PATIENT = { timeoutMs: 60_000 };
const PASSWORD = 'hunter2';

/** Connects, and shows what the process reports meanwhile in its log and its health checks. */
function startConnecting(options: Pick<BusOptions, 'servers' | 'auth'>) {
  const { log, lines } = capturedLog();
  const checks = new Map<string, () => true | string>();
  const opening = connectBus({
    ...options,
    service: 'sample',
    profile: 'beat',
    log,
    registry: new Registry(),
    readiness: { check: (name, check) => void checks.set(name, check) },
  });
  return {
    opening,
    lines,
    reasons: () =>
      lines.filter(({ msg }) => msg === 'waiting for NATS').map((line) => String(line['reasons'])),
    status: () => checks.get('nats')?.(),
  };
}

test('log and health checks name each server with its reason until one answers', async () => {
  await using nats = await startNats({
    config: `authorization { users: [{ user: me, password: ${PASSWORD} }] }`,
  });
  await nats.kill('SIGTERM');
  const { opening, lines, reasons, status } = startConnecting({
    servers: `${nats.url},nats://x:${PASSWORD}@127.0.0.1:1`,
    auth: { user: 'me', password: { reveal: () => PASSWORD } },
  });
  expect(status()).toContain(nats.url);
  await until(() => reasons().length > 0, PATIENT);
  expect(reasons()[0]).toContain(`${nats.url}: `);
  expect(reasons()[0]).toContain('nats://127.0.0.1:1: ');
  await until(() => String(status()).includes(`${nats.url}: connection refused`), PATIENT);

  await nats.restart();
  await using bus = await opening;
  expect(bus.isConnected()).toBe(true);
  expect(status()).toBe(true);
  expect(lines.map(({ msg }) => msg)).toContain('connected to NATS');
  await nats.kill('SIGTERM');
  await until(() => status() === 'connection lost, reconnecting', PATIENT);
  expect(JSON.stringify(lines)).not.toContain(PASSWORD);
});

test('a wrong password is reported with the settings to check, and is not printed', async () => {
  const config = 'authorization { users: [{ user: me, password: $PASSWORD }] }';
  const variables = { PASSWORD: 'other' };
  await using nats = await startNats({ config, env: variables });
  const { opening, lines, reasons, status } = startConnecting({
    servers: nats.url,
    auth: { user: 'me', password: { reveal: () => PASSWORD } },
  });
  await until(() => reasons().length > 0, PATIENT);
  expect(status()).toBe(
    `${nats.url}: authorization violation (check NATS_USER and NATS_PASSWORD, or NATS_CREDENTIALS_FILE)`,
  );
  variables.PASSWORD = PASSWORD;
  await nats.restart();
  await using bus = await opening;
  expect(bus.isConnected()).toBe(true);
  expect(JSON.stringify(lines)).not.toContain(PASSWORD);
});

test('a server that answers at once causes no log line', async () => {
  await using nats = await startNats();
  const { opening, lines } = startConnecting({ servers: nats.url });
  await using bus = await opening;
  expect(bus.isConnected()).toBe(true);
  expect(lines).toEqual([]);
});
