import { Secret } from '@whoosh/lifecycle/config';
import { Registry } from '@whoosh/lifecycle/telemetry';
import {
  cloneDatabase,
  quietLog,
  startTransactionPooler,
  type TestDatabase,
  type TransactionPooler,
} from '@whoosh/testkit';
import { sql } from 'kysely';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { AdvisoryLock, migrate, migrationState, openDatabase, transaction } from '../src/index.ts';

let database: TestDatabase;
let pooler: TransactionPooler;

beforeEach(async () => {
  database = await cloneDatabase({ empty: true });
  pooler = await startTransactionPooler(database.url, 3);
});
afterEach(async () => {
  await pooler[Symbol.asyncDispose]();
  await database[Symbol.asyncDispose]();
});

test('migrations, queries and transactions work through a pooler in transaction mode', async () => {
  const url = new Secret(pooler.url);
  const [first, second] = await Promise.all([
    migrate({ url, direction: 'up' }),
    migrate({ url, direction: 'up' }),
  ]);
  expect(first).toBe(second);
  expect(await migrationState({ url })).toMatchObject({ dirty: false, pending: [] });

  const settings = {
    maxConns: 8,
    maxIdleConns: 8,
    lifetimeMs: 60_000,
    idleTimeMs: 60_000,
    logLevel: 'none',
  } as const;
  const db = openDatabase(
    { ...settings, url },
    { service: 'sample', log: quietLog(), registry: new Registry() },
  );
  await sql`create table counters (n int not null)`.execute(db);
  await sql`insert into counters values (0)`.execute(db);
  const increment = () => transaction(db, (trx) => sql`update counters set n = n + 1`.execute(trx));
  await Promise.all(Array.from({ length: 20 }, increment));
  expect((await sql`select n from counters`.execute(db)).rows).toEqual([{ n: 20 }]);

  // The connections of the pooler belong to other programs too: our limits stay out of them.
  const { rows } = await sql`select current_setting('statement_timeout') as limit`.execute(db);
  expect(rows).toEqual([{ limit: '0' }]);
  await db.destroy();
});

test('an advisory lock works through a pooler, and ends with its holder', async () => {
  const newLock = () => new AdvisoryLock({ url: new Secret(pooler.url), name: 'sample' });
  for (let restart = 0; restart < 4; restart += 1) {
    await using holder = newLock();
    await using other = newLock();
    expect([await holder.tryAcquire(), await other.tryAcquire(), await holder.tryAcquire()]).toEqual([
      true,
      false,
      true,
    ]);
  }
});
