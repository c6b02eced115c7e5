import { type DatabaseConfig, Secret } from '@whoosh/lifecycle/config';
import { Registry } from '@whoosh/lifecycle/telemetry';
import { cloneDatabase, quietLog, type TestDatabase, until } from '@whoosh/testkit';
import { type Kysely, sql } from 'kysely';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import {
  type DB,
  isForeignKeyViolation,
  isUniqueViolation,
  openDatabase,
  readSnapshot,
  transaction,
  TRANSACTION_ATTEMPTS_MAX,
} from '../src/index.ts';

let database: TestDatabase;
let registry: Registry;
let db: Kysely<DB>;

const configOf = (url: string): DatabaseConfig => ({
  url: new Secret(url),
  sessionUrl: new Secret(url),
  maxConns: 8,
  maxIdleConns: 2,
  lifetimeMs: 60_000,
  idleTimeMs: 60_000,
  autoMigrate: false,
  logLevel: 'none',
});

beforeEach(async () => {
  database = await cloneDatabase();
  registry = new Registry();
  db = openDatabase(configOf(database.url), { service: 'sample', log: quietLog(), registry });
  await sql`create table counters (id int primary key, n int not null, parent int references counters (id))`.execute(
    db,
  );
  await sql`insert into counters values (1, 0), (2, 0)`.execute(db);
});
afterEach(async () => {
  await db.destroy();
  await database[Symbol.asyncDispose]();
});

const readCount = async (executor: Kysely<DB>, id: number) => {
  const { rows } = await sql<{ n: number }>`select n from counters where id = ${id}`.execute(executor);
  return rows[0]?.n ?? Number.NaN;
};
const setCount = (executor: Kysely<DB>, id: number, n: number) =>
  sql`update counters set n = ${n} where id = ${id}`.execute(executor);
const failureOf = (work: Promise<unknown>) =>
  work.then(
    () => undefined,
    (cause: unknown) => cause,
  );

describe('transaction', () => {
  test('commits all or nothing', async () => {
    await expect(
      transaction(db, async (trx) => {
        await setCount(trx, 1, 5);
        throw new Error('no');
      }),
    ).rejects.toThrow('no');
    expect(await readCount(db, 1)).toBe(0);
    expect(await transaction(db, async (trx) => (await setCount(trx, 1, 5), 'done'))).toBe('done');
    expect(await readCount(db, 1)).toBe(5);
  });

  test('repeats after a conflict, so that no increment is lost', async () => {
    let runs = 0;
    const both = Promise.withResolvers<void>();
    const increment = () =>
      transaction(
        db,
        async (trx) => {
          const n = await readCount(trx, 1);
          // Both have read before either writes: one of the two must lose.
          if ((runs += 1) === 2) both.resolve();
          await both.promise;
          await setCount(trx, 1, n + 1);
        },
        { isolation: 'serializable' },
      );
    await Promise.all([increment(), increment()]);
    expect(await readCount(db, 1)).toBe(2);
    expect(runs).toBe(3);
  });

  test('repeats after a deadlock', async () => {
    let runs = 0;
    const both = Promise.withResolvers<void>();
    const lockBoth = (first: number, second: number) =>
      transaction(db, async (trx) => {
        await setCount(trx, first, 1);
        if ((runs += 1) === 2) both.resolve();
        await both.promise;
        await setCount(trx, second, 1);
      });
    await Promise.all([lockBoth(1, 2), lockBoth(2, 1)]);
    expect(runs).toBe(3);
  });

  test('throws a conflict after the last attempt, and any other error at once', async () => {
    let runs = 0;
    const conflict = transaction(db, (trx) => {
      runs += 1;
      return sql`do $$ begin raise exception 'again' using errcode = '40001'; end $$`.execute(trx);
    });
    expect(await failureOf(conflict)).toMatchObject({ code: '40001' });
    expect(runs).toBe(TRANSACTION_ATTEMPTS_MAX);
    expect(await failureOf(transaction(db, (trx) => (runs++, sql`select 1/0`.execute(trx))))).toMatchObject({
      code: '22012',
    });
    expect(runs).toBe(TRANSACTION_ATTEMPTS_MAX + 1);
  });
});

describe('errors of constraints', () => {
  test('isUniqueViolation recognises a duplicate row, also by its constraint', async () => {
    const cause = await failureOf(sql`insert into counters values (1, 0)`.execute(db));
    expect(isUniqueViolation(cause)).toBe(true);
    expect(isUniqueViolation(cause, 'counters_pkey')).toBe(true);
    expect(isUniqueViolation(cause, 'another')).toBe(false);
    expect(isForeignKeyViolation(cause)).toBe(false);
  });

  test('isForeignKeyViolation recognises a reference to a missing row', async () => {
    const cause = await failureOf(sql`insert into counters values (3, 0, 99)`.execute(db));
    expect(isForeignKeyViolation(cause)).toBe(true);
    expect(isUniqueViolation(cause)).toBe(false);
    expect(isUniqueViolation(new Error('23505'))).toBe(false);
  });
});

describe('the pool', () => {
  test('keeps further idle connections while bursts need them, then closes them, and counts them', async () => {
    const pid = sql<{ pid: number }>`select pg_backend_pid() as pid from pg_sleep(0.05)`;
    const burst = async () =>
      (await Promise.all(Array.from({ length: 4 }, () => pid.execute(db)))).map(({ rows }) => rows[0]?.pid);
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    using _timers = { [Symbol.dispose]: () => void vi.useRealTimers() };
    const known = new Set(await burst());
    expect(known.size).toBeGreaterThan(2);
    for (let round = 0; round < 3; round += 1) {
      await vi.advanceTimersByTimeAsync(6_000);
      for (const each of await burst()) known.add(each);
    }
    expect(known.size).toBeLessThanOrEqual(4);
    await vi.advanceTimersByTimeAsync(10_000);
    vi.useRealTimers();
    await until(async () => (await registry.metrics()).includes('db_pool_connections{state="idle"} 2'));
    const text = await registry.metrics();
    expect(text).toContain('db_pool_connections{state="busy"} 0');
    expect(text).toMatch(/db_query_seconds_count\{outcome="ok"\} \d+/);
  });

  test('prepares a repeated statement, and still runs it after a migration has added a column', async () => {
    const read = async (executor: Kysely<DB>) =>
      (await sql<object>`select * from counters where id = ${1}`.execute(executor)).rows[0];
    for (const [column, readAgain] of [
      ['first', () => read(db)],
      ['second', () => transaction(db, read)],
      ['third', () => readSnapshot(db, read)],
    ] as const) {
      for (let use = 0; use < 3; use += 1) await read(db);
      const prepared = sql`select from pg_prepared_statements where statement like 'select * from counters%'`;
      expect((await prepared.execute(db)).rows).toHaveLength(1);
      await sql`alter table counters add column ${sql.id(column)} int`.execute(db);
      expect(await readAgain()).toHaveProperty(column);
    }
  });

  test('works after the server has ended its sessions', async () => {
    const other = openDatabase(configOf(database.url), { service: 'other', log: quietLog(), registry });
    await sql`select pg_terminate_backend(pid) from pg_stat_activity where application_name = 'sample'`.execute(
      other,
    );
    await other.destroy();
    expect(await until(() => readCount(db, 1).then((n) => n === 0))).toBe(true);
  });
});

test('a session that ends during a transaction fails only this transaction', async () => {
  const lost = transaction(db, async (trx) => {
    const { rows } = await sql<{ pid: number }>`select pg_backend_pid() as pid`.execute(trx);
    const isGone = async () => {
      const { rows: left } = await sql`select from pg_stat_activity where pid = ${rows[0]?.pid}`.execute(db);
      return left.length === 0;
    };
    await sql`select pg_terminate_backend(${rows[0]?.pid})`.execute(db);
    await until(isGone);
    await setCount(trx, 1, 5);
  });
  await expect(lost).rejects.toThrow(/terminat|not queryable/);
  expect(await readCount(db, 1)).toBe(0);
});
