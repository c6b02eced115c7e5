/** The gateway as a process, with the users and permissions of a real installation. */
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { type AddressInfo } from 'node:net';
import { fileURLToPath } from 'node:url';
import { connectBus } from '@whoosh/bus';
import { natsUserConfig, natsUsers, passwordVariable } from '@whoosh/contracts';
import { newRegistry } from '@whoosh/lifecycle/telemetry';
import { quietLog, startNats, startServiceProcess, until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { token } from './running-gateway.ts';

const MAIN = fileURLToPath(new URL('../src/main.ts', import.meta.url));
// A public key of an account. No orchestrator runs in this test.
const ISSUER = 'ABJHLOVMPA4CI6R5KLNGOB4GSLNIY7IOUPAJC4YFNDLQVIOBYQGUWVLA';
const passwordOf = (user: string) => `password of ${user}`;

/** A port where nothing listens. */
async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  server.close();
  await once(server, 'close');
  return port;
}

test('sends events and replayed dead letters, and reports a receiver that is down', async () => {
  const received: string[] = [];
  const n8n = createServer((request, response) => {
    received.push(request.url ?? '');
    request.resume().on('end', () => response.end('{}'));
  }).listen(0, '127.0.0.1');
  await once(n8n, 'listening');
  const passwords = natsUsers().map(({ name }) => [passwordVariable(name), JSON.stringify(passwordOf(name))]);
  await using nats = await startNats({
    config: natsUserConfig(),
    env: { ...Object.fromEntries(passwords), NATS_AGENT_ISSUER: ISSUER },
  });
  await using buses = new AsyncDisposableStack();
  const connectAs = async (user: string) =>
    buses.use(
      await connectBus({
        servers: nats.url,
        service: user,
        auth: { user, password: { reveal: () => passwordOf(user) } },
        profile: 'beat',
        log: quietLog(),
        registry: newRegistry(user),
      }),
    );
  const setup = await connectAs('setup');
  await setup.ensureStreams([
    'WHOOSH_EVENTS',
    'WHOOSH_INBOX',
    'WHOOSH_DEAD',
    'WHOOSH_TRANSCRIPTS',
    'BACKBEAT_BEATS',
  ]);
  const [port, closedPort] = [await freePort(), await freePort()];
  await using _gateway = await startServiceProcess(MAIN, {
    NATS_URL: nats.url,
    NATS_USER: 'gateway',
    NATS_PASSWORD: passwordOf('gateway'),
    WHOOSH_AUTH_JWT_SECRET: 'a-secret-of-at-least-32-characters!',
    WHOOSH_AUTH_SERVICE_TOKENS: 'a-token',
    WHOOSH_SERVER_LISTEN_ADDR: `127.0.0.1:${port}`,
    WHOOSH_GATEWAY_ADMIN_PORT: '0',
    WHOOSH_N8N_BASE_URL: `http://127.0.0.1:${(n8n.address() as AddressInfo).port}`,
    WHOOSH_RECEIVERS: `gone=http://127.0.0.1:${closedPort}/secret-path`,
    WHOOSH_RECEIVERS_SECRET: 'a-secret-of-at-least-32-characters!',
  });
  const monitor = await connectAs('monitor');
  const hasConsumers = async () =>
    (await monitor.jsm.streams.info('WHOOSH_EVENTS')).state.consumer_count >= 3;
  await until(hasConsumers, { describe: 'the consumers of both receivers and of the event feed' });
  const event = { id: randomUUID(), type: 'whoosh.task.opened.v1' };
  await monitor.publishToStream('whoosh.v1.event.task.opened.x', event, { id: event.id });
  await until(() => received.includes('/webhook/whoosh/task.opened'), { describe: 'the event' });

  const gateway = await connectAs('gateway');
  await gateway.storeDeadLetter({
    consumer: 'receiver.n8n',
    subject: 'whoosh.v1.event.council.active.x',
    headers: {},
    body: Buffer.from(JSON.stringify({ id: randomUUID() })),
    reason: 'a test',
    attempts: 8,
    key: 'one',
  });
  const headers = { Authorization: `Bearer ${await token('admin')}` };
  const replay = await fetch(`http://127.0.0.1:${port}/api/v1/dead-letters/1/replay`, {
    method: 'POST',
    headers,
  });
  expect(replay.status).toBe(202);
  await until(() => received.includes('/webhook/whoosh/council.active'), { describe: 'the replayed event' });

  const details = await until(
    async () => {
      const text = await (await fetch(`http://127.0.0.1:${port}/admin/health/details`, { headers })).text();
      return text.includes('receiver gone') && text.includes('ECONNREFUSED') ? text : undefined;
    },
    { describe: 'the receiver that is down in the health details' },
  );
  expect(details).toContain('"receiver n8n":"ok"');
  expect(details).not.toContain('secret-path');
  n8n.closeAllConnections();
  n8n.close();
});
