/** Servers that WHOOSH has not configured: hosted, old and distant ones. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { nkeys } from '@nats-io/transport-node';
import { STREAMS, type StreamName } from '@whoosh/contracts';
import { Registry } from '@whoosh/lifecycle/telemetry';
import { quietLog, startNats, startTcpProxy } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { type Bus, type BusOptions, connectBus } from '../src/index.ts';

type KeyPair = ReturnType<typeof nkeys.createUser>;

async function open(servers: string, options: Partial<BusOptions> = {}): Promise<Bus> {
  const [log, registry] = [quietLog(), new Registry()];
  return await connectBus({ servers, service: 'sample', profile: 'service', log, registry, ...options });
}

function jwt(issuer: KeyPair, subject: KeyPair, nats: object): string {
  const part = (value: object) => Buffer.from(JSON.stringify(value)).toString('base64url');
  const claims = { iss: issuer.getPublicKey(), sub: subject.getPublicKey(), nats: { version: 2, ...nats } };
  const text = `${part({ typ: 'JWT', alg: 'ed25519-nkey' })}.${part(claims)}`;
  return `${text}.${Buffer.from(issuer.sign(Buffer.from(text))).toString('base64url')}`;
}

test('a credentials file opens a hosted account, which demands a limit for each stream', async () => {
  const [operator, user] = [nkeys.createOperator(), nkeys.createUser()];
  const [system, account] = [nkeys.createAccount(), nkeys.createAccount()];
  const unlimited = { subs: -1, data: -1, payload: -1 };
  const storage = { conn: -1, streams: -1, consumer: -1, disk_storage: 2 ** 31, max_bytes_required: true };
  await using nats = await startNats({
    config: `operator: ${jwt(operator, operator, { type: 'operator' })}
      system_account: ${system.getPublicKey()}
      resolver: MEMORY
      resolver_preload: {
        ${system.getPublicKey()}: ${jwt(operator, system, { type: 'account' })}
        ${account.getPublicKey()}: ${jwt(operator, account, { type: 'account', limits: { ...unlimited, ...storage } })}
      }`,
  });
  const credentials = [
    '-----BEGIN NATS USER JWT-----',
    jwt(account, user, { type: 'user', ...unlimited }),
    '------END NATS USER JWT------',
    '',
    '-----BEGIN USER NKEY SEED-----',
    Buffer.from(user.getSeed()).toString(),
    '------END USER NKEY SEED------',
  ].join('\r\n');
  await using bus = await open(nats.url, { auth: { credentials } });
  await bus.ensureStreams(Object.keys(STREAMS) as StreamName[]);
  expect((await bus.jsm.getAccountInfo()).streams).toBe(Object.keys(STREAMS).length);
  // An agent also has a password, which this server ignores.
  await using agent = await open(nats.url, { auth: { credentials, user: 'agent-1', password: 'token' } });
  expect((await agent.jsm.getAccountInfo()).limits.max_bytes_required).toBe(true);
});

test.each(['2.11.9', '2.9.25', '1.14.0'])('a server of version %s is refused', async (version) => {
  await using nats = await startNats();
  await using older = createServer((client) => {
    const server = connect(nats.port, '127.0.0.1').setEncoding('utf8');
    server.on('data', (text: string) => client.write(text.replace(/(?<="version":")[^"]+/, version)));
    client.on('error', () => server.destroy()).pipe(server);
  }).listen(0, '127.0.0.1');
  await once(older, 'listening');
  const address = `127.0.0.1:${(older.address() as AddressInfo).port}`;
  await expect(open(address)).rejects.toThrow(
    `${address} has version ${version}. WHOOSH needs 2.12 or newer`,
  );
});

test('services stay connected and find each other when a delay of 0.3 s begins', async () => {
  await using nats = await startNats();
  await using proxy = await startTcpProxy(nats.port);
  await using asking = await open(`127.0.0.1:${proxy.port}`);
  await using answering = await open(`127.0.0.1:${proxy.port}`, { service: 'council' });
  const health = async () => ({ status: 'ok', dependencies: {} }) as const;
  answering.serveDiscovery({ version: '1.0.0', description: 'a sample', health });
  await answering.flush();
  const connections = () => [asking, answering].map(({ connection }) => connection.info?.client_id);
  const before = connections();
  proxy.delay(300);
  expect(await asking.discover(400)).toMatchObject([{ name: 'council', health: { status: 'ok' } }]);
  expect(connections()).toEqual(before);
  proxy.delay(0);
});
