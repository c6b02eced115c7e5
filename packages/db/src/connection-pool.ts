import { type PostgresPool, type PostgresPoolClient } from 'kysely';
import type pg from 'pg';
import { type Connector } from './connect-client.ts';
import { PreparedStatements, SeenStatements } from './prepared-statements.ts';
import { isStaleStatement } from './sqlstate.ts';

const CHECK_AFTER_IDLE_MS = 10_000;
const CHECK_TIMEOUT_MS = 2_000;
/** Work comes in bursts, and a new connection costs as much as a hundred statements. */
const SURPLUS_KEPT_MS = 10_000;
/** A connection that can prepare no further statement is replaced at this age. */
const FULL_KEPT_MS = 60_000;

export interface ConnectionPoolOptions {
  /** The pool of the driver must use its settings. */
  readonly connector: Connector;
  /** Further idle connections close when they were not needed for some seconds. The driver itself has no such limit. */
  readonly maxIdleConns: number;
  /** Whether the connection leads to the server itself. A pooler may run each transaction on another one, so nothing is prepared there. */
  readonly isDirect?: (client: pg.PoolClient) => boolean;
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
  readonly #seen = new SeenStatements();
  #trustedSinceMs = 0;
  #trimming: NodeJS.Timeout | undefined;

  constructor(pool: pg.Pool, settings: ConnectionPoolOptions) {
    this.#pool = pool;
    this.#settings = settings;
    this.options = pool.options;
  }

  async connect(): Promise<PostgresPoolClient> {
    for (;;) {
      const client = await this.#settings.connector.connect(() => this.#pool.connect());
      if (this.#pool.totalCount - this.#pool.idleCount > this.#settings.maxIdleConns)
        this.#trimming?.refresh();
      const connection = this.#connectionOf(client);
      // Kysely also accepts cursors, which this project does not use.
      if (await this.#isUsable(connection)) return connection as unknown as PostgresPoolClient;
      connection.release(true);
    }
  }

  async end(): Promise<void> {
    clearTimeout(this.#trimming);
    await this.#pool.end();
  }

  #planTrim(): void {
    if (this.#pool.ending || this.#pool.idleCount <= this.#settings.maxIdleConns) return;
    this.#trimming ??= setTimeout(() => void this.#trim(), SURPLUS_KEPT_MS).unref();
  }

  /** The driver hands out the connection that was used last. Those stay, because they have the most statements prepared. */
  async #trim(): Promise<void> {
    this.#trimming = undefined;
    const { maxIdleConns } = this.#settings;
    const length = this.#pool.idleCount > maxIdleConns ? this.#pool.idleCount : 0;
    const taken = await Promise.allSettled(Array.from({ length }, () => this.#pool.connect()));
    for (const [at, result] of [...taken.entries()].toReversed())
      if (result.status === 'fulfilled') result.value.release(at >= maxIdleConns);
  }

  #connectionOf(client: pg.PoolClient): PooledConnection {
    const known = this.#connections.get(client);
    if (known !== undefined) return known;
    const connection = new PooledConnection(client, {
      prepared: this.#settings.isDirect?.(client) === true ? new PreparedStatements(this.#seen) : undefined,
      onBroken: () => (this.#trustedSinceMs = performance.now()),
      onReleased: () => this.#planTrim(),
    });
    this.#connections.set(client, connection);
    return connection;
  }

  async #isUsable(connection: PooledConnection): Promise<boolean> {
    if (connection.openedAtMs < this.#trustedSinceMs) return false;
    const { checkAfterIdleMs = CHECK_AFTER_IDLE_MS, checkTimeoutMs = CHECK_TIMEOUT_MS } = this.#settings;
    if (connection.isPlanDiscardDue()) return await connection.answers('discard plans', checkTimeoutMs);
    if (performance.now() - connection.usedAtMs < checkAfterIdleMs) return true;
    return await connection.answers('select 1', checkTimeoutMs);
  }
}

interface PooledConnectionOptions {
  readonly prepared: PreparedStatements | undefined;
  readonly onBroken: () => void;
  readonly onReleased: () => void;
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
      return await this.#send(statement, parameters);
    } catch (cause) {
      if (cause instanceof Error && isConnectionBroken(cause)) this.#close(cause);
      throw cause;
    }
  }

  isPlanDiscardDue(): boolean {
    return this.#options.prepared?.takeDiscard() === true;
  }

  async answers(text: string, timeoutMs: number): Promise<boolean> {
    try {
      await this.query({ text, query_timeout: timeoutMs } as pg.QueryConfig);
      return true;
    } catch {
      return false;
    }
  }

  release(shouldClose = false): void {
    this.usedAtMs = performance.now();
    const isWorn = this.#options.prepared?.isFull === true && this.usedAtMs - this.openedAtMs > FULL_KEPT_MS;
    this.#client.release(shouldClose || isWorn || this.#failure !== undefined);
    this.#options.onReleased();
  }

  async #send(text: string | pg.QueryConfig, values: unknown[] | undefined): Promise<pg.QueryResult> {
    const client = this.#client;
    // A text with several statements cannot be prepared.
    const isSingle = typeof text === 'string' && !text.includes(';');
    const name = isSingle ? this.#options.prepared?.nameFor(text) : undefined;
    if (!isSingle || name === undefined) return await client.query(text, values);
    const isInTransaction = client.getTransactionStatus() !== 'I';
    try {
      return await client.query({ name, text }, values);
    } catch (cause) {
      if (!isStaleStatement(cause)) throw cause;
      // The other connections have such statements too. `transaction` repeats its work on a new one.
      this.#options.onBroken();
      if (isInTransaction) throw cause;
      return await client.query(text, values);
    }
  }

  #close(failure: Error): void {
    this.#failure = failure;
    this.#options.onBroken();
    // With a query in flight, the driver destroys the socket instead of waiting for the server.
    this.#client.end().catch(() => undefined);
  }
}

const ROLLED_BACK: pg.QueryResult = { command: 'ROLLBACK', rowCount: null, oid: 0, fields: [], rows: [] };

/** Read-only after a failover, without a prepared statement, ended by the server, or an error of the connection itself. */
const BROKEN_SQLSTATE = /^(25006|25P03|26000|57P0[1-5]|08...)$/;
const BROKEN_MESSAGE =
  /^(Query read timeout|Connection terminated|Client has encountered a connection error|Client was closed)/;

function isConnectionBroken(failure: Error): boolean {
  const { code } = failure as { code?: unknown };
  return BROKEN_MESSAGE.test(failure.message) || (typeof code === 'string' && BROKEN_SQLSTATE.test(code));
}
