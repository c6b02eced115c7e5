import { type DatabaseConfig } from '@whoosh/lifecycle/config';
import { type Log, isRecording, recordEnded, type Registry } from '@whoosh/lifecycle/telemetry';
import { Kysely, type LogEvent, PostgresDialect } from 'kysely';
import pg from 'pg';
import { type Address, Connector } from './connect-client.ts';
import { ConnectionPool } from './connection-pool.ts';
import { databaseHealth, rememberPool } from './health.ts';
import { DatabaseMetrics } from './metrics.ts';
import { type DB } from './schema.ts';

export interface OpenDatabaseOptions {
  /** Shown by `pg_stat_activity`. */
  readonly service: string;
  readonly log: Log;
  readonly registry: Registry;
  /** Gets the check `database`: the process is ready only while the database answers a query. */
  readonly readiness?: {
    check(name: string, check: () => Promise<true | string>): void;
  };
}

/** The part of the configuration that the pool needs. The address is masked when printed. */
export type DatabaseSettings = Omit<DatabaseConfig, 'url' | 'sessionUrl' | 'autoMigrate'> & {
  readonly autoMigrate?: boolean;
  readonly url: Address;
};

/** Without a free connection after this time, the database counts as unavailable. */
const ACQUIRE_TIMEOUT_MS = 5_000;
const STATEMENT_TIMEOUT_MS = 20_000;
const IDLE_IN_TRANSACTION_TIMEOUT_MS = 60_000;
/**
 * Longer than the server's own limit, so it ends only queries that a broken connection never answers. Such queries can fill the whole pool.
 * So this time must stay well below the 30 s in which a service recovers.
 */
const QUERY_TIMEOUT_MS = STATEMENT_TIMEOUT_MS + 3_000;
const KEEP_ALIVE_DELAY_MS = 30_000;
const TRACED_CHARACTERS_MAX = 500;
const LEVELS = ['trace', 'debug', 'info', 'warn', 'error', 'none'] as const;

/** Creates the pool of one process. It connects with the first query. Close it with `db.destroy()`. */
export function openDatabase(
  config: DatabaseSettings,
  { service, log, registry, readiness }: OpenDatabaseOptions,
): Kysely<DB> {
  const direct = new WeakSet<pg.ClientBase>();
  const onConnect = async (client: pg.ClientBase): Promise<void> => {
    if (await limitServerTime(client)) direct.add(client);
  };
  const pool = new pg.Pool({
    application_name: service,
    max: config.maxConns,
    idleTimeoutMillis: config.idleTimeMs,
    maxLifetimeSeconds: Math.ceil(config.lifetimeMs / 1_000),
    connectionTimeoutMillis: ACQUIRE_TIMEOUT_MS,
    query_timeout: QUERY_TIMEOUT_MS,
    keepAlive: true,
    keepAliveInitialDelayMillis: KEEP_ALIVE_DELAY_MS,
    // The pool waits for the promise, but its type does not say so.
    onConnect: onConnect as (client: pg.ClientBase) => void,
  });
  // Each new connection reads them: the password and the use of TLS can change while the process runs.
  const connector = new Connector(config.url);
  for (const name of ['connectionString', 'ssl'] as const)
    Object.defineProperty(pool.options, name, { get: () => connector.config()[name], enumerable: true });
  // Without a listener, a lost idle connection would end the process. The pool replaces the connection.
  pool.on('error', (err: Error & { client?: unknown }) => {
    // The pool adds the whole client, which would fill the log.
    delete err.client;
    log.warn({ err }, 'idle database connection lost');
  });
  // The pool listens to idle connections only. A connection that is lost inside a transaction fails the next statement.
  pool.on('connect', (client) => client.on('error', () => undefined));
  const metrics = DatabaseMetrics.of(registry);
  metrics.watch(pool);
  const db = new Kysely<DB>({
    dialect: new PostgresDialect({
      pool: new ConnectionPool(pool, { ...config, connector, isDirect: (client) => direct.has(client) }),
      controlClient: pg.Client,
    }),
    log: (event) => {
      metrics.querySeconds.observe(
        { outcome: event.level === 'error' ? 'error' : 'ok' },
        event.queryDurationMillis / 1_000,
      );
      if (isRecording()) recordQuery(event);
      logQuery(event, config.logLevel, log);
    },
  });
  rememberPool(db, pool, config.maxConns);
  readiness?.check('database', async () => {
    const { state } = await databaseHealth(db);
    return state === 'ok' || state;
  });
  return db;
}

/**
 * Sets the server's time limits after connecting. PgBouncer rejects them as start parameters. Behind a pooler they are not set at all,
 * because its connections belong to other clients too. The process id that a pooler reports is not the server's. Returns whether they are set.
 * It also turns JIT off, because compiling a query over a large table takes longer than running it.
 */
async function limitServerTime(client: pg.ClientBase): Promise<boolean> {
  const { processID } = client as { processID?: number };
  const { rows } = await client.query(
    `select set_config('statement_timeout', $2, false), set_config('idle_in_transaction_session_timeout', $3, false),
       set_config('jit', 'off', false)
     where pg_backend_pid() = $1`,
    [processID, String(STATEMENT_TIMEOUT_MS), String(IDLE_IN_TRANSACTION_TIMEOUT_MS)],
  );
  return rows.length > 0;
}

/** Adds the statement to the active trace, without its parameters. */
function recordQuery({ query, queryDurationMillis: ms }: LogEvent): void {
  const [operation = 'sql'] = query.sql.trimStart().split(/\s/, 1);
  const attributes = {
    'db.system.name': 'postgresql',
    'db.operation.name': operation,
    'db.query.text': query.sql.slice(0, TRACED_CHARACTERS_MAX),
  };
  recordEnded(operation, attributes, ms);
}

/** Logs statements as debug and failures as warnings, without their parameters. */
function logQuery(event: LogEvent, from: DatabaseConfig['logLevel'], log: Log): void {
  const level = event.level === 'error' ? 'warn' : 'debug';
  if (LEVELS.indexOf(level) < LEVELS.indexOf(from)) return;
  const fields = { sql: event.query.sql, ms: Math.round(event.queryDurationMillis) };
  if (event.level === 'error') log.warn({ ...fields, err: event.error }, 'statement failed');
  else log.debug(fields, 'statement');
}
