import { setTimeout as wait } from 'node:timers/promises';
import { crc32 } from 'node:zlib';
import { POSTGRES_MAJOR_MIN, type Secret } from '@whoosh/lifecycle/config';
import { type Log } from '@whoosh/lifecycle/telemetry';
import type pg from 'pg';
import { AdvisoryLock } from './advisory-lock.ts';
import { connectClient } from './connect-client.ts';
import { type MigrationFile, MIGRATIONS_DIRECTORY, readMigrations, readSql } from './migration-files.ts';

export interface MigrationOptions {
  readonly url: Secret;
  /** Default: the migrations of this repository. */
  readonly directory?: string;
  readonly log?: Log;
}

export interface MigrateOptions extends MigrationOptions {
  readonly direction: 'up' | 'down';
  /** Up: the last version to apply. Default: all. Down: the final version, 0 for an empty schema. Default: one step. */
  readonly target?: number;
}

export interface MigrationState {
  /** 0 before the first migration. */
  readonly version: number;
  /** A migration has failed. No other migration runs until an operator repairs the schema. */
  readonly dirty: boolean;
  readonly latest: number;
  readonly pending: readonly number[];
}

export class MigrationError extends Error {
  override readonly name = 'MigrationError';
}

const CONNECT_TIMEOUT_MS = 5_000;
const LOCK_POLL_MS = 100;
const LOCK_TIMEOUT_MS = 300_000;
const LOCK_TIMEOUT_MESSAGE =
  'Another process has been migrating this database for 5 minutes. Look for it in pg_stat_activity, then migrate again.';
/** golang-migrate's value for "no version". */
const NO_VERSION = -1;
/** Factor of golang-migrate's lock number (database/util.go), so that both tools exclude each other. */
const LOCK_SALT = 1_486_364_155;

/**
 * Applies or undoes migrations, one file at a time, and returns the final version. Compatible with golang-migrate: file names,
 * `schema_migrations(version, dirty)` and lock. Several processes may call it at once. One of them works and the others wait.
 */
export async function migrate(options: MigrateOptions): Promise<number> {
  const { direction, target, log } = options;
  const directory = options.directory ?? MIGRATIONS_DIRECTORY;
  const migrations = await readMigrations(directory);
  return await locked(options.url, async (client, lock) => {
    await refuseOldServer(client);
    const at = await currentVersion(client);
    if (at.dirty) throw new MigrationError(dirtyMessage(at.version, migrations));
    const steps =
      direction === 'up'
        ? stepsUp(migrations, at.version, target)
        : stepsDown(migrations, at.version, target);
    let { version } = at;
    for (const step of steps) {
      if (!(await lock.tryAcquire()))
        throw new Error('Connection terminated: the lock for migrations was lost');
      await runStep(client, directory, step);
      version = step.after;
      log?.info({ migration: step.file, version }, 'migration applied');
    }
    return version;
  });
}

/** The version of the schema and the new migrations. Changes nothing. */
export async function migrationState({
  url,
  directory = MIGRATIONS_DIRECTORY,
}: MigrationOptions): Promise<MigrationState> {
  const migrations = await readMigrations(directory);
  const client = await open(url);
  try {
    const at = await currentVersion(client);
    const pending = migrations
      .map((migration) => migration.version)
      .filter((version) => version > at.version);
    return { ...at, latest: migrations.at(-1)?.version ?? 0, pending };
  } finally {
    await client.end();
  }
}

/** Marks the schema as clean at a version, after an operator has repaired it by hand. */
export async function forceVersion({ url, version }: { url: Secret; version: number }): Promise<void> {
  await locked(url, (client) => setVersion(client, version, false));
}

interface Step {
  readonly file: string;
  /** The version that is stored: as dirty during the step, as clean after it. */
  readonly after: number;
}

function stepsUp(
  migrations: readonly MigrationFile[],
  from: number,
  target = Number.POSITIVE_INFINITY,
): Step[] {
  return migrations
    .filter(({ version }) => version > from && version <= target)
    .map(({ version, up }) => ({ file: up, after: version }));
}

function stepsDown(migrations: readonly MigrationFile[], from: number, target?: number): Step[] {
  const latest = migrations.at(-1)?.version ?? 0;
  if (from > latest) {
    throw new MigrationError(
      `The database is at version ${from}, and this version of WHOOSH knows migrations up to ${latest}. Revert the newer ones with the newer version.`,
    );
  }
  const applied = migrations.filter(({ version }) => version <= from).toReversed();
  const before = (at: number) => applied[at + 1]?.version ?? 0;
  const end = target ?? (applied.length > 0 ? before(0) : 0);
  return applied
    .map(({ version, name, down }, at) => ({ version, name, down, after: before(at) }))
    .filter(({ version }) => version > end)
    .map(({ version, name, down, after }) => {
      if (down === undefined)
        throw new MigrationError(
          `Migration ${version} (${name}) has no .down.sql file and cannot be reverted.`,
        );
      return { file: down, after };
    });
}

async function runStep(client: pg.Client, directory: string, { file, after }: Step): Promise<void> {
  const sql = await readSql(directory, file);
  // If the process ends during the migration, the next one finds the schema dirty.
  await setVersion(client, after, true);
  try {
    await client.query(sql);
  } catch (cause) {
    throw new MigrationError(`${file} failed: ${cause instanceof Error ? cause.message : String(cause)}`, {
      cause,
    });
  }
  await setVersion(client, after, false);
}

/** An old server would fail in the middle of a migration and leave the schema dirty. */
async function refuseOldServer(client: pg.Client): Promise<void> {
  const { rows } = await client.query<{ major: number }>(
    `select current_setting('server_version_num')::integer / 10000 as major`,
  );
  const major = rows[0]?.major ?? 0;
  if (major >= POSTGRES_MAJOR_MIN) return;
  throw new MigrationError(
    `The database server is PostgreSQL ${major}, and WHOOSH needs PostgreSQL ${POSTGRES_MAJOR_MIN} or newer. Nothing was changed. Upgrade the server, then migrate again.`,
  );
}

function dirtyMessage(version: number, migrations: readonly MigrationFile[]): string {
  const file = migrations.find((migration) => migration.version === version)?.up ?? `version ${version}`;
  const before = migrations.findLast((migration) => migration.version < version)?.version ?? 0;
  return (
    `The migration ${file} has failed, and a part of it may be applied. Either revert this part by hand and run ` +
    `\`whoosh migrate force ${before}\`, or finish it by hand and run \`whoosh migrate force ${version}\`. Then migrate again. ` +
    `In a checkout, these are \`make migrate-force V=${before}\` and \`make migrate-force V=${version}\`.`
  );
}

async function currentVersion(client: pg.Client): Promise<{ version: number; dirty: boolean }> {
  const { rows: tables } = await client.query<{ oid: string | null }>(
    `select to_regclass('schema_migrations')::text as oid`,
  );
  if (tables[0]?.oid == null) return { version: 0, dirty: false };
  const { rows } = await client.query<{ version: string; dirty: boolean }>(
    'select version, dirty from schema_migrations limit 1',
  );
  const row = rows[0];
  return row === undefined
    ? { version: 0, dirty: false }
    : { version: Math.max(0, Number(row.version)), dirty: row.dirty };
}

async function setVersion(client: pg.Client, version: number, dirty: boolean): Promise<void> {
  const isEmptyAndClean = version === 0 && !dirty;
  const recorded = version === 0 ? NO_VERSION : version;
  await client.query('begin');
  await client.query(
    'create table if not exists schema_migrations (version bigint not null primary key, dirty boolean not null)',
  );
  await client.query('truncate schema_migrations');
  if (!isEmptyAndClean) {
    await client.query('insert into schema_migrations (version, dirty) values ($1, $2)', [recorded, dirty]);
  }
  await client.query('commit');
}

/**
 * Runs `fn` while no other process migrates. A second connection holds the lock, because a migration may commit. Polls for the lock:
 * a waiting statement would keep a snapshot, and `CREATE INDEX CONCURRENTLY` of the other process would wait for it for ever.
 */
async function locked<T>(url: Secret, fn: (client: pg.Client, lock: AdvisoryLock) => Promise<T>): Promise<T> {
  const client = await open(url);
  try {
    await using lock = new AdvisoryLock({ url, name: 'migrations', key: await lockKey(client) });
    const giveUpAt = performance.now() + LOCK_TIMEOUT_MS;
    while (!(await lock.tryAcquire())) {
      if (performance.now() > giveUpAt) throw new MigrationError(LOCK_TIMEOUT_MESSAGE);
      await wait(LOCK_POLL_MS);
    }
    return await fn(client, lock);
  } finally {
    // Also ends a transaction that a failed file left open.
    await client.end();
  }
}

async function lockKey(client: pg.Client): Promise<string> {
  const { rows } = await client.query<{ database: string; schema: string }>(
    'select current_database() as database, current_schema() as schema',
  );
  const { database = '', schema = '' } = rows[0] ?? {};
  return String(Math.imul(crc32([schema, 'schema_migrations', database].join('\0')), LOCK_SALT) >>> 0);
}

async function open(url: Secret): Promise<pg.Client> {
  return await connectClient(url, {
    application_name: 'migrate',
    connectionTimeoutMillis: CONNECT_TIMEOUT_MS,
  });
}
