import { type PostgresPool, type PostgresPoolClient } from 'kysely';
import type pg from 'pg';
import { type Connector } from './connect-client.ts';

const CHECK_AFTER_IDLE_MS = 10_000;
const CHECK_TIMEOUT_MS = 2_000;

export interface ConnectionPoolOptions {
  /** The pool of the driver must use its settings. */
  readonly connector: Connector;
  /** Close a released connection when this many are idle already. The driver itself has no such limit. */
  readonly maxIdleConns: number;
  /** Check a connection before its next use after this idle time. A network device may have dropped it silently. Default: 10 s. */
  readonly checkAfterIdleMs?: number;
  readonly checkTimeoutMs?: number;
}

/**
 * A pool that closes broken connections instead of reusing them. A connection is broken when a query gets no answer in time, or when
 * the server has become read-only after a failover. Then the older connections are suspicious too, and are replaced as well.
 */
export class ConnectionPool implements PostgresPool {
  readonly options: object;
  readonly #pool: pg.Pool;
  readonly #settings: ConnectionPoolOptions;
  readonly #connections = new WeakMap<pg.PoolClient, PooledConnection>();
  #trustedSinceMs = 0;

  constructor(pool: pg.Pool, settings: ConnectionPoolOptions) {
    this.#pool = pool;
    this.#settings = settings;
    this.options = pool.options;
  }

  async connect(): Promise<PostgresPoolClient> {
    for (;;) {
      const client = await this.#settings.connector.connect(() => this.#pool.connect());
      const connection = this.#connectionOf(client);
      // Kysely also accepts cursors, which this project does not use.
      if (await this.#isUsable(connection)) return connection as unknown as PostgresPoolClient;
      connection.release(true);
    }
  }

  async end(): Promise<void> {
    await this.#pool.end();
  }

  #connectionOf(client: pg.PoolClient): PooledConnection {
    const known = this.#connections.get(client);
    if (known !== undefined) return known;
    const connection = new PooledConnection(client, {
      onBroken: () => (this.#trustedSinceMs = performance.now()),
      isSurplus: () => this.#pool.waitingCount === 0 && this.#pool.idleCount >= this.#settings.maxIdleConns,
    });
    this.#connections.set(client, connection);
    return connection;
  }

  async #isUsable(connection: PooledConnection): Promise<boolean> {
    if (connection.openedAtMs < this.#trustedSinceMs) return false;
    const { checkAfterIdleMs = CHECK_AFTER_IDLE_MS, checkTimeoutMs = CHECK_TIMEOUT_MS } = this.#settings;
    if (performance.now() - connection.usedAtMs < checkAfterIdleMs) return true;
    return await connection.answers(checkTimeoutMs);
  }
}

interface PooledConnectionOptions {
  readonly onBroken: () => void;
  readonly isSurplus: () => boolean;
}

class PooledConnection {
  readonly openedAtMs = performance.now();
  usedAtMs = performance.now();
  readonly #client: pg.PoolClient;
  readonly #options: PooledConnectionOptions;
  #failure: Error | undefined;

  constructor(client: pg.PoolClient, options: PooledConnectionOptions) {
    this.#client = client;
    this.#options = options;
  }

  /** Needed to cancel a statement: the server's process, as the driver knows it. */
  get processID(): number | undefined {
    return (this.#client as { processID?: number }).processID;
  }

  async query(statement: string | pg.QueryConfig, parameters?: unknown[]): Promise<pg.QueryResult> {
    if (this.#failure !== undefined) {
      // The server rolls back when a connection closes. Another error here would hide the first one.
      if (statement === 'rollback') return ROLLED_BACK;
      throw this.#failure;
    }
    try {
      return await this.#client.query(statement, parameters);
    } catch (cause) {
      if (cause instanceof Error && isConnectionBroken(cause)) this.#close(cause);
      throw cause;
    }
  }

  async answers(timeoutMs: number): Promise<boolean> {
    try {
      await this.query({ text: 'select 1', query_timeout: timeoutMs } as pg.QueryConfig);
      return true;
    } catch {
      return false;
    }
  }

  release(shouldClose = false): void {
    this.usedAtMs = performance.now();
    this.#client.release(shouldClose || this.#failure !== undefined || this.#options.isSurplus());
  }

  #close(failure: Error): void {
    this.#failure = failure;
    this.#options.onBroken();
    // With a query in flight, the driver destroys the socket instead of waiting for the server.
    this.#client.end().catch(() => undefined);
  }
}

const ROLLED_BACK: pg.QueryResult = { command: 'ROLLBACK', rowCount: null, oid: 0, fields: [], rows: [] };

/** Read-only after a failover, ended by the server, or an error of the connection itself. */
const BROKEN_SQLSTATE = /^(25006|25P03|57P0[1-5]|08...)$/;
const BROKEN_MESSAGE =
  /^(Query read timeout|Connection terminated|Client has encountered a connection error|Client was closed)/;

function isConnectionBroken(failure: Error): boolean {
  const { code } = failure as { code?: unknown };
  return BROKEN_MESSAGE.test(failure.message) || (typeof code === 'string' && BROKEN_SQLSTATE.test(code));
}
