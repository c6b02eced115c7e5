import { quietLog, cloneDatabase, startTcpProxy, type TcpProxy, type TestDatabase } from '@whoosh/testkit';
import { Registry } from '@whoosh/lifecycle/telemetry';
import { Kysely, PostgresDialect, sql } from 'kysely';
import pg from 'pg';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { Connector } from '../src/connect-client.ts';
import { ConnectionPool } from '../src/connection-pool.ts';
import { type DB, openDatabase } from '../src/index.ts';

const PLACES = 2;

let database: TestDatabase;
let proxy: TcpProxy;
let db: Kysely<DB>;

beforeEach(async () => {
  database = await cloneDatabase();
  const url = new URL(database.url);
  proxy = await startTcpProxy(Number(url.port));
  url.port = String(proxy.port);
  const pool = new pg.Pool({ connectionString: url.href, max: PLACES, query_timeout: 500 });
  pool.on('error', () => undefined);
  pool.on('connect', (client) => client.on('error', () => undefined));
  // Every connection is checked before it is used.
  const checked = new ConnectionPool(pool, {
    connector: new Connector({ reveal: () => url.href }),
    maxIdleConns: PLACES,
    checkAfterIdleMs: 0,
    checkTimeoutMs: 200,
  });
  db = new Kysely<DB>({ dialect: new PostgresDialect({ pool: checked }) });
});
afterEach(async () => {
  await db.destroy();
  await proxy[Symbol.asyncDispose]();
  await database[Symbol.asyncDispose]();
});

const answer = async () => (await sql<{ n: number }>`select 1 as n`.execute(db)).rows[0]?.n;
const allPlaces = () => Promise.all(Array.from({ length: PLACES * 3 }, answer));

test('replaces connections that the network dropped while they were idle, again and again', async () => {
  for (let drop = 0; drop < PLACES * 2; drop += 1) {
    expect(new Set(await allPlaces())).toEqual(new Set([1]));
    proxy.forgetConnections();
  }
  expect(new Set(await allPlaces())).toEqual(new Set([1]));
});

test('closes a connection that is dropped during a transaction, and keeps its place in the pool', async () => {
  for (let drop = 0; drop < PLACES * 2; drop += 1) {
    const dropped = db.transaction().execute(async (trx) => {
      await sql`select 1`.execute(trx);
      proxy.forgetConnections();
      await sql`select 2`.execute(trx);
    });
    await expect(dropped).rejects.toThrow('Query read timeout');
  }
  expect(new Set(await allPlaces())).toEqual(new Set([1]));
});

test('connects again when the server has become read-only', async () => {
  await sql`create table facts (n int)`.execute(db);
  const write = (executor: Kysely<DB>) => sql`insert into facts values (1)`.execute(executor);
  // All open connections lead to the old primary now; new ones lead to the new primary.
  let opened = 0;
  const allOpen = Promise.withResolvers<void>();
  await Promise.all(
    Array.from({ length: PLACES }, () =>
      db.connection().execute(async (connection) => {
        await sql`set default_transaction_read_only = on`.execute(connection);
        if ((opened += 1) === PLACES) allOpen.resolve();
        await allOpen.promise;
      }),
    ),
  );
  await expect(write(db)).rejects.toMatchObject({ code: '25006' });
  await Promise.all(Array.from({ length: PLACES * 3 }, () => write(db)));
});

test('the process is not ready while the database answers no query, and says why', async () => {
  const url = new URL(database.url);
  url.port = String(proxy.port);
  const checks = new Map<string, () => Promise<true | string>>();
  const config = {
    maxConns: 2,
    maxIdleConns: 1,
    lifetimeMs: 60_000,
    idleTimeMs: 60_000,
    logLevel: 'none',
  } as const;
  const own = openDatabase(
    { ...config, url: { reveal: () => url.href } },
    {
      service: 'sample',
      log: quietLog(),
      registry: new Registry(),
      readiness: { check: (name, check) => void checks.set(name, check) },
    },
  );
  const check = () => checks.get('database')?.();
  expect(await check()).toBe(true);
  await sql`update schema_migrations set version = 1`.execute(own);
  expect(await check()).toMatch(/^the schema has version 1, this service needs \d+: run whoosh migrate/);
  await sql`drop table schema_migrations`.execute(own);
  expect(await check()).toBe('the schema is missing: run whoosh migrate (in a checkout: make migrate)');
  proxy.forgetConnections();
  expect(await check()).toBe('no answer within 1000 ms');
  // The pool would wait for the answer until the query's own time limit.
  proxy.redirect(Number(new URL(database.url).port));
  await own.destroy();
});
