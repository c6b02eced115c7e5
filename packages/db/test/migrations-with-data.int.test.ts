/**
 * Migrates a database with data up to the newest version, down to the first one, and up again. `testdata/rows-<version>.json` has the rows of
 * a finished main workflow. The first file has the oldest version that can be upgraded. A migration that adds a table also adds a file with
 * rows for it. `migration-losses.ts` names what each migration loses.
 */
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Secret } from '@whoosh/lifecycle/config';
import { cloneDatabase, type TestDatabase } from '@whoosh/testkit';
import pg from 'pg';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { migrate, MIGRATIONS_DIRECTORY, readMigrations } from '../src/index.ts';
import { describeSchema } from './describe-schema.ts';
import { LOST_WHEN_APPLIED, LOST_WHEN_UNDONE } from './migration-losses.ts';
import { changedTables, losses, readTableContents, type Row } from './table-contents.ts';

const TESTDATA = join(import.meta.dirname, '..', 'testdata');

let database: TestDatabase;
let url: Secret;
let client: pg.Client;
let latest: number;
const lostWhenApplied: Record<number, readonly string[]> = {};

beforeAll(async () => {
  database = await cloneDatabase({ empty: true });
  url = new Secret(database.url);
  client = new pg.Client(database.url);
  await client.connect();
  const files = new Map((await readdir(TESTDATA)).map((file) => [Number(/\d+/.exec(file)?.[0]), file]));
  const oldest = Math.min(...files.keys());
  latest = Math.max(...(await readMigrations(MIGRATIONS_DIRECTORY)).map(({ version }) => version));
  await migrate({ url, direction: 'up', target: oldest - 1 });
  for (let version = oldest; version <= latest; version += 1) {
    const lost = await lossesOf(() => migrate({ url, direction: 'up', target: version }));
    if (lost.length > 0) lostWhenApplied[version] = lost;
    const file = files.get(version);
    if (file !== undefined) await insertRows(join(TESTDATA, file));
  }
});
afterAll(async () => {
  await client?.end();
  await database?.[Symbol.asyncDispose]();
});

async function insertRows(file: string): Promise<void> {
  const tables = JSON.parse(await readFile(file, 'utf8')) as Record<string, Row[]>;
  // Without the checks of foreign keys, the order of the tables does not matter.
  await client.query('set session_replication_role = replica');
  for (const [table, rows] of Object.entries(tables)) {
    const sql = `insert into ${table} select * from jsonb_populate_recordset(null::${table}, $1)`;
    await client.query(sql, [JSON.stringify(rows)]);
  }
  await client.query('set session_replication_role = origin');
}

async function lossesOf(migration: () => Promise<unknown>): Promise<string[]> {
  const before = await readTableContents(client);
  await migration();
  return losses(before, await readTableContents(client));
}

test('every table has rows in the test data', async () => {
  const empty = (await readTableContents(client)).filter(({ rows }) => rows.length === 0);
  expect(empty.map(({ name }) => name)).toEqual([]);
});

test('an upgrade loses only the listed data', () => {
  expect(lostWhenApplied).toEqual(LOST_WHEN_APPLIED);
});

test('undoing the migrations loses only the listed data, and applying them again keeps the rest', async () => {
  const schema = await describeSchema(database.url);
  const lostWhenUndone: Record<number, readonly string[]> = {};
  for (let version = latest; version > 1; version -= 1) {
    const lost = await lossesOf(() => migrate({ url, direction: 'down' }));
    if (lost.length > 0) lostWhenUndone[version] = lost;
  }
  expect(lostWhenUndone).toEqual(LOST_WHEN_UNDONE);
  let before = await readTableContents(client);
  for (let version = 2; version <= latest; version += 1) {
    await migrate({ url, direction: 'up', target: version });
    const after = await readTableContents(client);
    expect(changedTables(before, after), `after applying ${version} again`).toEqual([]);
    before = after;
  }
  expect(await describeSchema(database.url)).toEqual(schema);
}, 300_000);
