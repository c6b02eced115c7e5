/** The password of the database changes while services use it. */
import { randomBytes } from 'node:crypto';
import { DatabaseAddress } from '@whoosh/lifecycle/config';
import { AdvisoryLock, openDatabase } from '@whoosh/db';
import { newRegistry } from '@whoosh/lifecycle/telemetry';
import { cloneDatabase, quietLog, type TestDatabase, until } from '@whoosh/testkit';
import { sql } from 'kysely';
import pg from 'pg';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { changePassword } from '../src/change-password.ts';

const ROLE = `changing_${randomBytes(4).toString('hex')}`;
let database: TestDatabase;
let admin: pg.Client;
beforeAll(async () => {
  database = await cloneDatabase({ empty: true });
  admin = new pg.Client(database.url);
  await admin.connect();
  await admin.query(`create role ${ROLE} login password 'old'`);
});
afterAll(async () => {
  await admin.end();
  await database[Symbol.asyncDispose]();
});

const addressWith = (...passwords: readonly string[]) =>
  new DatabaseAddress(
    passwords.map((password) => Object.assign(new URL(database.url), { username: ROLE, password }).href),
  );

test('a service with both passwords works before and after the change', async () => {
  const address = addressWith('new', 'old');
  const pool = {
    maxConns: 2,
    maxIdleConns: 2,
    lifetimeMs: 60_000,
    idleTimeMs: 60_000,
    logLevel: 'none',
  } as const;
  const db = openDatabase(
    { ...pool, url: address },
    { service: 'test', log: quietLog(), registry: newRegistry('test') },
  );
  await using lock = new AdvisoryLock({ url: address, name: ROLE });
  const user = async () =>
    (await sql<{ name: string }>`select current_user as name`.execute(db)).rows[0]?.name;
  try {
    expect(await user()).toBe(ROLE);
    expect(await lock.tryAcquire()).toBe(true);

    await changePassword(addressWith('new', 'old'), quietLog());
    await admin.query('select pg_terminate_backend(pid) from pg_stat_activity where usename = $1', [ROLE]);

    // The first queries can still meet a connection that the server has just closed.
    await until(async () => (await user()) === ROLE);
    await until(async () => await lock.tryAcquire());
  } finally {
    await db.destroy();
  }
  const outcome = async (password: string) =>
    await changePassword(addressWith(password), quietLog()).then(
      () => 'accepted',
      (cause: Error) => cause.message,
    );
  expect(await outcome('new')).toBe('accepted');
  expect(await outcome('old')).toMatch(/password authentication failed/);
});
