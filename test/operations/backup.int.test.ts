/** Each part of a backup against a real PostgreSQL and a real nats-server. `backup.e2e.test.ts` has the whole. */
import { randomUUID } from 'node:crypto';
import { appendFile, mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { AckPolicy, DeliverPolicy, jetstream, jetstreamManager } from '@nats-io/jetstream';
import { reportsConsumer, STREAMS } from '@whoosh/contracts';
import {
  connectAsSetup,
  createBackup,
  type Installation,
  localPostgresClient,
  newestMigration,
  openBackup,
  openDataDirectory,
  restoreBackup,
  type RestoreOptions,
} from '@whoosh/launcher';
import {
  cloneDatabase,
  startNats,
  startNatsCluster,
  type TestDatabase,
  type TestNats,
  until,
} from '@whoosh/testkit';
import pg from 'pg';
import { afterEach, beforeEach, expect, test } from 'vitest';

const print = () => {};

let directory: string;
let database: TestDatabase;
let nats: TestNats;
let installation: Installation;
let sql: pg.Pool;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'backup-'));
  database = await cloneDatabase();
  nats = await startNats();
  // Dropping the database can end a connection that is still closing.
  sql = new pg.Pool({ connectionString: database.url, max: 1 }).on('error', () => {});
  const connection = await connectAsSetup(nats.url);
  installation = {
    postgres: await localPostgresClient(database.url),
    nats: connection,
    secretKey: 'key',
    [Symbol.asyncDispose]: () => connection.close(),
  };
  const jsm = await jetstreamManager(connection);
  for (const { name, subjects } of [STREAMS.WHOOSH_DEAD, STREAMS.WHOOSH_EVENTS])
    await jsm.streams.add({ name, subjects: [...subjects] });
});
afterEach(async () => {
  await installation[Symbol.asyncDispose]();
  await sql.end();
  await nats[Symbol.asyncDispose]();
  await database[Symbol.asyncDispose]();
  await rm(directory, { recursive: true, force: true });
});

const path = () => join(directory, 'backup');
const save = () => createBackup(installation, { path: path(), version: 'test', print });
async function restore(change: Partial<RestoreOptions> = {}): Promise<void> {
  const options = { path: path(), force: false, newestSchema: await newestMigration(), print, ...change };
  await restoreBackup(installation, await openBackup(options), options);
}

const COUNCIL_EVENT = 'whoosh.v1.event.council.active.x';
/** An event that the council has published, with its id in the inboxes of these consumers. */
async function addEvent(id: string, consumers: Readonly<Record<string, string>>): Promise<void> {
  await sql.query(
    `insert into council_outbox (id, subject, headers, body, life_id, published_at) values ($1, $2, '{}', '{}', 'x', now())`,
    [id, COUNCIL_EVENT],
  );
  for (const [consumer, service] of Object.entries(consumers))
    await sql.query(
      `insert into ${service}_inbox (consumer, message_id, entity, subject, headers, body, done_at)
       values ($1, $2, 'x', $3, '{}', null, now() - interval '2 hours')`,
      [consumer, id, COUNCIL_EVENT],
    );
}

async function addRepository(): Promise<void> {
  await sql.query(
    `insert into repositories (id, gitea_id, full_name, owner, name, url, sync_status, created_at, updated_at)
     values (gen_random_uuid(), 1, 'acme/orders', 'acme', 'orders', 'x', 'active', now(), now())`,
  );
}
const repositories = async () => (await sql.query('select full_name from repositories')).rowCount;

test('brings back the database, and the dead letters with their numbers and times', async () => {
  await addRepository();
  const { nats: connection } = installation;
  const js = jetstream(connection);
  const body = 'x'.repeat(300_000);
  for (let at = 0; at < 20; at += 1) await js.publish('whoosh.v1.dead.a', `${at} ${body}`);
  const jsm = await jetstreamManager(connection);
  await jsm.streams.deleteMessage('WHOOSH_DEAD', 1);
  const before = await jsm.streams.getMessage('WHOOSH_DEAD', { seq: 20 });
  await save();
  await sql.query('truncate repositories cascade');
  await jsm.streams.purge('WHOOSH_DEAD');

  await restore();
  expect(await repositories()).toBe(1);
  const after = await jsm.streams.getMessage('WHOOSH_DEAD', { seq: 20 });
  expect([after?.string(), after?.time]).toEqual([before?.string(), before?.time]);
  expect((await jsm.streams.info('WHOOSH_DEAD')).state.messages).toBe(19);
  // Its events may be newer than the database.
  await expect(jsm.streams.info('WHOOSH_EVENTS')).rejects.toThrow('stream not found');
});

test('brings back the secrets of repositories, and warns when the key is another one', async () => {
  await addRepository();
  await sql.query(
    `insert into repository_secrets select id, 'NPM_TOKEN', 'x', now(), now() from repositories`,
  );
  await save();
  await sql.query('truncate repositories cascade');
  installation = { ...installation, secretKey: 'another key' };
  const lines: string[] = [];
  await restore({ print: (line) => void lines.push(line) });
  const { rows } = await sql.query('select name, sealed from repository_secrets');
  expect(rows).toEqual([{ name: 'NPM_TOKEN', sealed: Buffer.from('x') }]);
  expect(lines.join()).toContain('the secrets of repositories are encrypted with another key');
});

test.each([
  [`'x'`, true],
  ['null', false],
])("with another key, a provider's key of %s leads to a warning: %s", async (sealed, warns) => {
  await sql.query(
    `insert into monitor_key_changes values (gen_random_uuid(), 'openai', ${sealed}, false, 'admin', now())`,
  );
  await save();
  installation = { ...installation, secretKey: 'another key' };
  const lines: string[] = [];
  await restore({ print: (line) => void lines.push(line) });
  expect(lines.join().includes('encrypted with another key')).toBe(warns);
});

test('brings back the dead letters of a cluster on a single NATS server', async () => {
  await jetstream(installation.nats).publish('whoosh.v1.dead.a', 'x');
  await save();
  const options = { path: path(), force: false, newestSchema: await newestMigration(), print };
  const { streams, ...manifest } = await openBackup(options);
  const replicated = Object.entries(streams).map(([file, { config, state }]) => {
    return [file, { state, config: { ...config, num_replicas: 3 } }] as const;
  });
  await restoreBackup(installation, { ...manifest, streams: Object.fromEntries(replicated) }, options);
  const jsm = await jetstreamManager(installation.nats);
  expect((await jsm.streams.info('WHOOSH_DEAD')).state.messages).toBe(1);
});

test('brings back from a cluster what waits for a new receiver, and no older event', async () => {
  await using cluster = await startNatsCluster();
  const connection = await connectAsSetup(cluster.urls.join(','));
  await using source = { ...installation, nats: connection, [Symbol.asyncDispose]: () => connection.close() };
  const [js, jsm] = [jetstream(connection), await jetstreamManager(connection)];
  const { name, subjects } = STREAMS.WHOOSH_EVENTS;
  await jsm.streams.add({ name, subjects: [...subjects], num_replicas: 3 });
  await js.publish(COUNCIL_EVENT, 'older');
  const publishedMs = Date.now();
  await until(() => Date.now() > publishedMs, { describe: 'the next millisecond' });
  const consumer = 'receiver-chat';
  await jsm.consumers.add(name, {
    durable_name: consumer,
    deliver_policy: DeliverPolicy.New,
    ack_policy: AckPolicy.Explicit,
  });
  await js.publish(COUNCIL_EVENT, 'waiting');
  await (await js.consumers.get(name, consumer)).next();
  // As at each start of the gateway.
  await jsm.consumers.update(name, consumer, { description: 'changed' });
  await createBackup(source, { path: path(), version: 'test', print });

  await restore();
  const message = await (await jetstream(installation.nats).consumers.get(name, consumer)).next();
  expect([message?.string(), message?.info.pending]).toEqual(['waiting', 0]);
});

test('keeps a dead letter that is replayed during the backup', async () => {
  const { postgres, nats: connection } = installation;
  const jsm = await jetstreamManager(connection);
  await jetstream(connection).publish('whoosh.v1.dead.monitor-milestones', 'x');
  const run = postgres.run.bind(postgres);
  let isReplayed = false;
  // Directly after the dump, the monitor stores the replayed event, and the gateway deletes the dead letter.
  postgres.run = async (program, ...rest) => {
    const reply = await run(program, ...rest);
    if (program !== 'pg_dump' || isReplayed) return reply;
    isReplayed = true;
    await addEvent(randomUUID(), { 'monitor-milestones': 'monitor' });
    await jsm.streams.deleteMessage('WHOOSH_DEAD', 1);
    return reply;
  };
  await save();
  await restore();
  expect((await sql.query('select from monitor_inbox')).rowCount).toBe(1);
});

test('brings back the BarReports', async () => {
  await sql.query(
    `insert into bar_reports values ('w', 'c', 1, 0, 3, 2, 0, 0, true, 0, '[]', '[]', 1, now())`,
  );
  await save();
  await sql.query('truncate bar_reports');
  await restore();
  expect((await sql.query('select from bar_reports')).rowCount).toBe(1);
});

test('lets reverb copy the BarReports again that are newer than the backup', async () => {
  const { name, subjects } = STREAMS.BACKBEAT_REPORTS;
  const jsm = await jetstreamManager(installation.nats);
  await jsm.streams.add({ name, subjects: [...subjects] });
  for (const durable of [reportsConsumer('c'), 'of-another-program'])
    await jsm.consumers.add(name, { durable_name: durable, ack_policy: AckPolicy.Explicit });
  await save();
  await restore();
  expect((await jsm.consumers.list(name).next()).map((consumer) => consumer.name)).toEqual([
    'of-another-program',
  ]);
});

test('refuses the database of another program, also with FORCE', async () => {
  await save();
  await sql.query(
    'drop schema public cascade; create schema public; create table repository as select 1 as id',
  );
  await expect(restore({ force: true })).rejects.toThrow('not those of WHOOSH, such as repository');
  expect((await sql.query('select from repository')).rowCount).toBe(1);
  await sql.query('drop table repository');
  await restore();
  expect(await repositories()).toBe(0);
});

test('stops the services of a stack after its checks, and starts them only with complete data', async () => {
  const calls: string[] = [];
  const record = (call: string) => () => Promise.resolve(void calls.push(call));
  const stopServices = () => record('stop')().then(() => ({ start: record('start'), undo: record('undo') }));
  installation = { ...installation, stopServices };
  await addRepository();
  await save();
  const callsOf = async (change: Partial<RestoreOptions>) => {
    await restore(change).catch(record('failed'));
    return calls.splice(0);
  };
  expect(await callsOf({ force: false })).toEqual(['failed']);
  expect(await callsOf({ force: true, signal: AbortSignal.abort() })).toEqual(['stop', 'undo', 'failed']);
  expect(await callsOf({ force: true })).toEqual(['stop', 'start']);
  await installation.nats.close();
  expect(await callsOf({ force: true })).toEqual(['stop', 'failed']);
});

test('restores a backup only into the data of its own Gitea server', async () => {
  const open = (state: string, hasSample: boolean) => {
    const external = { nats: undefined, database: false, gitea: undefined };
    return openDataDirectory({ directory: join(directory, state), hasSample, external }, print);
  };
  const sample = await open('old', true);
  installation = { ...installation, dataDirectory: await open('old', false) };
  await save();
  await addRepository();
  installation = { ...installation, dataDirectory: sample };
  await expect(restore({ force: true })).rejects.toThrow('the last run used the sample Gitea server');
  expect(await repositories()).toBe(1);

  // On a new machine, a run with the sample must not take the restored data.
  installation = { ...installation, dataDirectory: join(directory, 'new') };
  await restore({ force: true });
  expect(await open('new', true)).not.toBe(installation.dataDirectory);
  expect(await open('new', false)).toBe(installation.dataDirectory);
});

test('publishes the events again that one of their consumers has not stored', async () => {
  const all = { 'monitor-milestones': 'monitor', 'orchestrator-owners': 'orchestrator' };
  const [known, missed] = ['00000000-0000-7000-8000-000000000001', '00000000-0000-7000-8000-000000000002'];
  await addEvent(known, all);
  await addEvent(missed, { 'monitor-milestones': 'monitor' });
  await save();
  await restore();
  const { rows } = await sql.query('select id from council_outbox where published_at is null');
  expect(rows).toEqual([{ id: missed }]);
  // The monitor has it, and must remember that for another day.
  const ids = await sql.query(`select from monitor_inbox where done_at > now() - interval '1 minute'`);
  expect(ids.rowCount).toBe(2);
});

test('publishes no event again that a consumer has ignored before its cursor', async () => {
  const [ignored, missed] = [randomUUID(), randomUUID()];
  await addEvent(ignored, { 'monitor-milestones': 'monitor' });
  await sql.query(`update council_outbox set published_at = now() - interval '1 hour'`);
  await addEvent(missed, { 'monitor-milestones': 'monitor' });
  await sql.query(
    `update inbox_horizons set checked_until = jsonb_build_object('orchestrator-owners council', now() - interval '1 minute')
     where service = 'orchestrator'`,
  );
  await save();
  await restore();
  const { rows } = await sql.query('select id from council_outbox where published_at is null');
  expect(rows).toEqual([{ id: missed }]);
});

test('publishes missed events again when WHOOSH was stopped days before the backup', async () => {
  const all = { 'monitor-milestones': 'monitor', 'orchestrator-owners': 'orchestrator' };
  const [forgotten, known, missed] = [randomUUID(), randomUUID(), randomUUID()];
  await addEvent(forgotten, {});
  await sql.query(`update council_outbox set published_at = now() - interval '2 days'`);
  await addEvent(known, all);
  await addEvent(missed, { 'monitor-milestones': 'monitor' });
  await sql.query(`update council_outbox set published_at = published_at - interval '3 days'`);
  for (const service of Object.values(all))
    await sql.query(`update ${service}_inbox set done_at = done_at - interval '3 days'`);
  await save();
  await restore();
  const { rows } = await sql.query('select id from council_outbox where published_at is null');
  expect(rows).toEqual([{ id: missed }]);
});

test('refuses existing data without FORCE, and a service that runs', async () => {
  await save();
  await addRepository();
  await expect(restore()).rejects.toThrow('FORCE=true deletes it');
  expect(await repositories()).toBe(1);
  const service = new pg.Client({ connectionString: database.url, application_name: 'monitor' });
  await service.connect();
  await expect(restore({ force: true })).rejects.toThrow('still use the database: monitor');
  await service.end();
  await restore({ force: true });
  expect(await repositories()).toBe(0);
});

test('a damaged backup changes nothing', async () => {
  await save();
  await addRepository();
  await appendFile(join(path(), 'database.dump'), 'x');
  await expect(restore({ force: true })).rejects.toThrow('database.dump of this backup is damaged');
  expect(await repositories()).toBe(1);
});

test.each([
  ['leaves the database as it was', ''],
  // WHOOSH was started after the interruption, so its present tables count, and not the former ones.
  ['leaves it as it was after an interrupted one', 'create schema whoosh_replaced'],
])('a restore that fails %s, and the next one works', async (_, prepare) => {
  await save();
  await addRepository();
  await sql.query(prepare);
  const manifest = await openBackup({
    path: path(),
    force: true,
    newestSchema: await newestMigration(),
    print,
  });
  // As after a full disk of the database: the files were intact a moment ago.
  const options = { path: directory, force: true, newestSchema: 0, print };
  await expect(restoreBackup(installation, manifest, options)).rejects.toThrow('database is as before');
  expect(await repositories()).toBe(1);
  await restore({ force: true });
  expect(await repositories()).toBe(0);
});

test('a restore that fails after the database reports that it is incomplete', async () => {
  await save();
  await addRepository();
  await installation.nats.close();
  await expect(restore({ force: true })).rejects.toThrow('again with FORCE=true');
  expect(await repositories()).toBe(0);
});

test('a restore that cannot put the database back leaves the services stopped, and the next one works', async () => {
  await addRepository();
  await save();
  const calls: string[] = [];
  const record = (call: string) => () => Promise.resolve(void calls.push(call));
  const services = { start: record('start'), undo: record('undo') };
  installation = { ...installation, stopServices: () => Promise.resolve(services) };
  // The way back renames the old tables' schema to `public`. This trigger fails it, as a server that has crashed does.
  await sql.query(`create schema faults;
    create function faults.refuse() returns event_trigger language plpgsql as $$ begin
      if to_regnamespace('whoosh_replaced') is not null then raise 'the server is gone'; end if; end $$;
    create event trigger refuse on ddl_command_start when tag in ('ALTER SCHEMA') execute function faults.refuse()`);
  await expect(restore({ force: true, signal: AbortSignal.abort() })).rejects.toThrow('Do not start WHOOSH');
  expect(calls).toEqual([]);
  await sql.query('drop schema faults cascade');
  await restore({ force: true });
  expect([await repositories(), calls]).toEqual([1, ['start']]);
});

test('Ctrl-C during a restore leaves the database as it was', async () => {
  await save();
  await addRepository();
  const interrupted = restore({ force: true, signal: AbortSignal.abort() });
  await expect(interrupted).rejects.toThrow('database is as before');
  expect(await repositories()).toBe(1);
});

test('a backup that fails leaves no folder, and names the reason', async () => {
  const broken = { ...installation, postgres: await localPostgresClient(database.url) };
  await sql.query('drop table installation');
  await expect(createBackup(broken, { path: path(), version: 'test', print })).rejects.toThrow(
    /installation/,
  );
  expect(await readdir(directory)).toEqual([]);
});
