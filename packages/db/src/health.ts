import { type Kysely, sql } from 'kysely';
import { MIGRATIONS_DIRECTORY, readMigrations } from './migration-files.ts';
import { type DB } from './schema.ts';

const MIGRATE = 'run whoosh migrate (in a checkout: make migrate)';

/** The counters of the driver's pool. */
export interface WatchedPool {
  readonly totalCount: number;
  readonly idleCount: number;
}

export interface DatabaseHealth {
  /** `ok`, or the reason why the database cannot be used, for the `dependencies` of a health report. */
  readonly state: string;
  readonly statistics: {
    readonly max_conns: number;
    readonly acquired_conns: number;
    readonly idle_conns: number;
    /** What the server allows all its clients together. Null while it does not answer. */
    readonly server_max_conns: number | null;
    /** How many more connections the server allows this user. The connections of other programs count too. */
    readonly server_free_conns: number | null;
  };
}

const ANSWER_TIMEOUT_MS = 1_000;
const UNDEFINED_TABLE = '42P01';

const pools = new WeakMap<Kysely<DB>, { readonly pool: WatchedPool; readonly maxConns: number }>();

export function rememberPool(db: Kysely<DB>, pool: WatchedPool, maxConns: number): void {
  pools.set(db, { pool, maxConns });
}

/** Queries the database through the service's own pool, and reports the result and the use of the pool. Never rejects. */
export async function databaseHealth(db: Kysely<DB>): Promise<DatabaseHealth> {
  const known = pools.get(db);
  const idle = known?.pool.idleCount ?? 0;
  const { promise: late, resolve } = Promise.withResolvers<Answer>();
  const timer = setTimeout(
    () => resolve({ state: `no answer within ${ANSWER_TIMEOUT_MS} ms` }),
    ANSWER_TIMEOUT_MS,
  );
  const failed = (cause: unknown): Answer => ({ state: reasonOf(cause) });
  const { state, row } = await Promise.race([ask(db).catch(failed), late]);
  clearTimeout(timer);
  const statistics = {
    max_conns: known?.maxConns ?? 0,
    acquired_conns: (known?.pool.totalCount ?? 0) - idle,
    idle_conns: idle,
    server_max_conns: row?.serverMaxConns ?? null,
    server_free_conns: row?.serverFreeConns ?? null,
  };
  return { state, statistics };
}

interface Answer {
  readonly state: string;
  readonly row?: Row | undefined;
}

interface Row {
  readonly version: string;
  readonly dirty: boolean;
  readonly readOnly: string;
  readonly serverMaxConns: number;
  readonly serverFreeConns: number;
}

/** Reads a real table, because `select 1` also succeeds without a schema and on a read-only standby. */
async function ask(db: Kysely<DB>): Promise<Answer> {
  const { rows } = await sql<Row>`
    select version, dirty, current_setting('transaction_read_only') as "readOnly",
      current_setting('max_connections')::int as "serverMaxConns",
      (select greatest(0, least(
         current_setting('max_connections')::int - current_setting('superuser_reserved_connections')::int
           - coalesce(current_setting('reserved_connections', true)::int, 0) - count(*),
         (select nullif(rolconnlimit, -1) from pg_roles where rolname = session_user) - count(*) filter (where usename = session_user),
         (select nullif(datconnlimit, -1) from pg_database where datname = current_database())
           - count(*) filter (where datname = current_database())
       ))::int from pg_stat_activity where datname is not null and usename is not null) as "serverFreeConns"
    from schema_migrations`.execute(db);
  const [row] = rows;
  return { state: await stateOf(row), row };
}

async function stateOf(row: Row | undefined): Promise<string> {
  if (row === undefined) return `the schema is missing: ${MIGRATE}`;
  if (row.readOnly === 'on') return 'the database is read-only';
  if (row.dirty) return `migration ${row.version} has failed: ${MIGRATE} for the next steps`;
  const needed = await newestVersion();
  if (Number(row.version) >= needed) return 'ok';
  return `the schema has version ${row.version}, this service needs ${needed}: ${MIGRATE}`;
}

function reasonOf(cause: unknown): string {
  if ((cause as { code?: unknown }).code === UNDEFINED_TABLE) return `the schema is missing: ${MIGRATE}`;
  return `unavailable: ${cause instanceof Error ? cause.message : String(cause)}`;
}

let newest: Promise<number> | undefined;
function newestVersion(): Promise<number> {
  newest ??= readMigrations(MIGRATIONS_DIRECTORY).then((migrations) => migrations.at(-1)?.version ?? 0);
  return newest;
}
