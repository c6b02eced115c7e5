/** Services whose user may not create streams wait for the job that does. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { pipeline } from 'node:stream';
import { setTimeout as delay } from 'node:timers/promises';
import { Registry } from '@whoosh/lifecycle/telemetry';
import { startNats, until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { type Bus, connectBus } from '../src/index.ts';
import { capturedLog } from './captured-log.ts';

const OURS = '01890a5d-ac96-774b-bcce-b302099a8057';
const READS = '"$JS.API.STREAM.INFO.*"';
const CONFIG = `accounts { WHOOSH { jetstream: enabled, users: [
  { user: setup, password: p, permissions: {
      publish: [ ${READS}, "$JS.API.STREAM.CREATE.*", "$JS.API.STREAM.UPDATE.*" ], subscribe: "_INBOX_setup.>" } }
  { user: council, password: p, permissions: { publish: [ ${READS}, "$SRV.>", "_INBOX_council.>" ], subscribe: [ "_INBOX_council.>", "$SRV.>" ] } }
] } }`;

const options = (servers: string, user: string) =>
  ({
    servers,
    service: user,
    auth: { user, password: { reveal: () => 'p' } },
    profile: 'service',
    registry: new Registry(),
  }) as const;

/** A busy network delivers the server's lines one by one, so its PONG comes before the line that names the account. */
async function* lineByLine(chunks: AsyncIterable<Buffer>) {
  for await (const chunk of chunks)
    for (const line of chunk.toString().split(/(?<=\r\n)/)) yield await delay(20, line);
}

test('a service does not try to create a stream, although the server names its account late, and only once', async () => {
  await using nats = await startNats({ config: CONFIG });
  await using network = createServer({ noDelay: true }, (client) =>
    pipeline(client, connect(nats.port, '127.0.0.1'), lineByLine, client, () => undefined),
  );
  await once(network.listen(0, '127.0.0.1'), 'listening');
  const { log, lines } = capturedLog();
  const { port } = network.address() as AddressInfo;
  await using service = await connectBus({ ...options(`127.0.0.1:${port}`, 'council'), log });
  const waits = () => lines.filter(({ msg }) => msg.startsWith('waiting for the job setup')).length;
  const ensured = service.ensureStreams(['WHOOSH_EVENTS']);
  await until(() => waits() === 1);
  await using setup = await connectBus({ ...options(nats.url, 'setup'), log });
  await setup.ensureStreams(['WHOOSH_EVENTS']);
  await ensured;
  await setup[Symbol.asyncDispose]();
  await nats.restart({ losesStore: true });
  await until(() => waits() === 2);
  expect(lines.filter(({ level }) => level === 'error')).toEqual([]);
});

test('a service waits until the job setup has created and marked the streams', async () => {
  await using nats = await startNats({ config: CONFIG });
  const { log, lines } = capturedLog();
  const open = (user: string): Promise<Bus> =>
    connectBus({ ...options(nats.url, user), profile: 'beat', log });
  await using service = await open('council');
  const claimed = service.claimStreams(OURS);
  await until(() => lines.some(({ msg }) => msg === 'waiting for the job setup, which creates the streams'));
  await using setup = await open('setup');
  await setup.ensureStreams(['WHOOSH_EVENTS']);
  await setup.claimStreams(OURS);
  await claimed;
  expect(lines.filter(({ msg }) => String(msg).startsWith('waiting'))).toHaveLength(1);
  await expect(service.claimStreams('another')).rejects.toThrow(/belong to another installation/);

  // After a loss of the store, the health report says what to do until the job has run again.
  await setup[Symbol.asyncDispose]();
  const health = async () => ({ status: 'ok', dependencies: {} }) as const;
  service.serveDiscovery({ version: '1.0.0', description: 'a sample', health });
  const reported = async () => (await service.discover(200))[0]?.health;
  await nats.restart({ losesStore: true });
  await expect.poll(reported, { timeout: 20_000 }).toEqual({
    status: 'degraded',
    dependencies: { streams: expect.stringMatching(/lost WHOOSH_EVENTS.*job setup/) },
  });
  await using again = await open('setup');
  await again.ensureStreams(['WHOOSH_EVENTS']);
  await expect.poll(reported, { timeout: 20_000 }).toEqual(await health());
});
