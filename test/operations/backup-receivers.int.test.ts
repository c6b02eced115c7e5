/** A backup and a restore around a real gateway that sends webhooks. */
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:http';
import { type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { connectBus } from '@whoosh/bus';
import {
  ISSUER_VARIABLE,
  natsUserConfig,
  natsUsers,
  passwordVariable,
  retrySubject,
} from '@whoosh/contracts';
import {
  connectAsSetup,
  createBackup,
  localPostgresClient,
  newestMigration,
  openBackup,
  restoreBackup,
} from '@whoosh/launcher';
import { repositoryRoot } from '@whoosh/servers/paths';
import { newRegistry } from '@whoosh/lifecycle/telemetry';
import { cloneDatabase, quietLog, startNats, startServiceProcess, until } from '@whoosh/testkit';
import { afterEach, beforeEach, expect, test } from 'vitest';

const GATEWAY = join(repositoryRoot, 'services', 'gateway', 'src', 'main.ts');
const SECRET = 'a-secret-of-at-least-32-characters!';
// A public key of an account. No orchestrator runs in this test.
const ISSUER = 'ABJHLOVMPA4CI6R5KLNGOB4GSLNIY7IOUPAJC4YFNDLQVIOBYQGUWVLA';
const EVENT = 'whoosh.v1.event.task.opened.x';

let resources: AsyncDisposableStack;
beforeEach(() => void (resources = new AsyncDisposableStack()));
afterEach(() => resources.disposeAsync());

/** A database, and a NATS with this configuration of users. */
async function startInstallation(config: string) {
  const directory = await mkdtemp(join(tmpdir(), 'backup-'));
  resources.defer(() => rm(directory, { recursive: true, force: true }));
  const database = resources.use(await cloneDatabase());
  const passwords = natsUsers().map(({ name }) => [passwordVariable(name), JSON.stringify(SECRET)] as const);
  const env = { ...Object.fromEntries(passwords), [ISSUER_VARIABLE]: ISSUER };
  const server = resources.use(await startNats({ config, env }));
  const { url } = server;
  const postgres = await localPostgresClient(database.url);
  const open = async () => {
    const nats = await connectAsSetup(url, { user: 'setup', password: SECRET });
    return resources.use({ postgres, nats, secretKey: 'key', [Symbol.asyncDispose]: () => nats.close() });
  };
  const connectAs = async (user: string) => {
    const auth = { user, password: { reveal: () => SECRET } };
    const telemetry = { log: quietLog(), registry: newRegistry(user) };
    return resources.use(
      await connectBus({ servers: url, service: user, auth, profile: 'beat', ...telemetry }),
    );
  };
  const setup = await connectAs('setup');
  const createStreams = () =>
    setup.ensureStreams(['WHOOSH_EVENTS', 'WHOOSH_INBOX', 'WHOOSH_DEAD', 'WHOOSH_TRANSCRIPTS']);
  await createStreams();
  const printed: string[] = [];
  const common = { path: join(directory, 'backup'), print: (line: string) => void printed.push(line) };
  const save = async () => await createBackup(await open(), { ...common, version: 'test' });
  const restore = async () => {
    const options = { ...common, force: true, newestSchema: await newestMigration() };
    await restoreBackup(await open(), await openBackup(options), options);
    await createStreams();
  };
  return { server, connectAs, save, restore, printed };
}

/** One server for all receivers. The path is the name of the receiver. */
async function startReceivers(natsUrl: string) {
  const down = new Set<string>();
  const received: Record<string, string[]> = { chat: [], audit: [] };
  const server = createServer((request, response) => {
    const name = request.url?.slice(1) ?? '';
    void json(request).then((body) => {
      const event = `${String(request.headers['x-whoosh-event'])} ${(body as { id: string }).id}`;
      if (!down.has(name)) received[name]?.push(event);
      return response.writeHead(down.has(name) ? 503 : 200).end();
    });
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  resources.use(server);
  const { port } = server.address() as AddressInfo;
  const startGateway = () =>
    startServiceProcess(GATEWAY, {
      NATS_URL: natsUrl,
      NATS_USER: 'gateway',
      NATS_PASSWORD: SECRET,
      WHOOSH_BACKBEAT_ENABLED: 'false',
      WHOOSH_AUTH_JWT_SECRET: SECRET,
      WHOOSH_AUTH_SERVICE_TOKENS: 'a-token',
      WHOOSH_SERVER_LISTEN_ADDR: '127.0.0.1:0',
      WHOOSH_GATEWAY_ADMIN_PORT: '0',
      WHOOSH_RECEIVERS: `chat=http://127.0.0.1:${port}/chat,audit=http://127.0.0.1:${port}/audit`,
      WHOOSH_RECEIVERS_SECRET: SECRET,
    });
  return { down, received, startGateway };
}

/** The users of an installation, but `setup` may publish on these subjects. */
function withSetupPermissions(subjects: readonly string[]): string {
  const allowed = subjects.map((subject) => JSON.stringify(subject)).join(', ');
  return natsUserConfig().replace(/(user: setup,.*?allow: \[)[^\]]*/s, (_, start: string) => start + allowed);
}

test('after a restore, each receiver gets the events that waited for it, and no service gets them', async () => {
  const { server, connectAs, save, restore } = await startInstallation(natsUserConfig());
  const { down, received, startGateway } = await startReceivers(server.url);
  const [monitor, operator, gateway] = [
    await connectAs('monitor'),
    await connectAs('operator'),
    await connectAs('gateway'),
  ];
  const publish = (id: string) => monitor.publishToStream(EVENT, { id }, { id });
  const isDone = async (name: string) => {
    const info = await operator.jsm.consumers
      .info('WHOOSH_EVENTS', `receiver-${name}`)
      .catch(() => undefined);
    return info?.num_pending === 0 && info.num_ack_pending === 0;
  };
  const untilDone = (...names: string[]) =>
    until(async () => (await Promise.all(names.map(isDone))).every(Boolean), {
      describe: `no event waits for ${names.join(' and ')}`,
    });

  await publish('older-than-the-receivers');
  {
    await using _gateway = await startGateway();
    await untilDone('chat', 'audit');
    down.add('chat');
    await publish('refused');
    await untilDone('audit');
  }
  await publish('unsent');
  const headers = { 'Whoosh-Original-Subject': 'whoosh.v1.event.council.active.x' };
  await gateway.publishToStream(
    retrySubject('receiver.audit'),
    { id: 'replayed' },
    { id: randomUUID(), headers },
  );
  // As for the backup of a stopped WHOOSH. NATS then reads the positions of its consumers from the disk.
  await server.kill('SIGTERM');
  await server.restart();
  await save();
  await restore();

  const { state } = await operator.jsm.streams.info('WHOOSH_EVENTS', { subjects_filter: '>' });
  expect(Object.keys(state.subjects ?? {}).toSorted()).toEqual([
    retrySubject('receiver.audit'),
    retrySubject('receiver.chat'),
  ]);
  // An outbox publishes an event again, and a new one, before the gateway runs.
  expect(await publish('unsent')).toMatchObject({ duplicate: false });
  await publish('early');
  down.clear();
  received['audit'] = [];
  await using _gateway = await startGateway();
  await untilDone('chat', 'audit');
  const both = ['task.opened early', 'task.opened unsent', 'task.opened unsent'];
  expect(received['chat']?.toSorted()).toEqual([...both, 'task.opened refused'].toSorted());
  expect(received['audit'].toSorted()).toEqual(['council.active replayed', ...both]);
});

test('with the NATS permissions of an older version, a backup warns and can be restored', async () => {
  const config = withSetupPermissions(['$JS.API.STREAM.*.*', '$JS.SNAPSHOT.>']);
  const { save, restore, printed } = await startInstallation(config);
  await save();
  expect(printed).toContainEqual(expect.stringContaining('receivers of webhooks are not saved'));
  await restore();
});
