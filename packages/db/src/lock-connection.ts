import { type Log } from '@whoosh/lifecycle/telemetry';
import type pg from 'pg';
import { type Address, connectClient } from './connect-client.ts';

export interface LockConnectionOptions {
  /** The address of the database, masked when printed. */
  readonly url: Address;
  /** `pg_stat_activity` shows the connection as `lock <name>`. */
  readonly name: string;
  readonly log?: Log | undefined;
  /** The server releases the locks of a process that is silent for this long. Default: 10 s. */
  readonly silenceMaxMs?: number;
}

const CONNECT_TIMEOUT_MS = 2_000;
const QUERY_TIMEOUT_MS = 2_000;
const SILENCE_MAX_MS = 10_000;
const HEARTBEATS_PER_SILENCE = 4;
/** An answer of the server proves the locks for this share of the silence that it allows. */
const TRUSTED_SHARE = 0.1;

/**
 * One connection that holds advisory locks. They end together, when it closes.
 *
 * An open transaction holds the locks, not the session. So they also work behind PgBouncer in transaction mode, and the server
 * ends the transaction of a frozen process or a lost machine. Between its statements the transaction has no snapshot, so it blocks
 * neither vacuum nor the building of an index.
 */
export class LockConnection implements AsyncDisposable {
  readonly #options: LockConnectionOptions;
  readonly #silenceMaxMs: number;
  /** The names of the held locks, by their number. */
  readonly #held = new Map<string, string>();
  #client: pg.Client | undefined;
  #lastStep: Promise<unknown> = Promise.resolve();
  #confirmedAtMs = Number.NEGATIVE_INFINITY;
  #heartbeat: NodeJS.Timeout | undefined;
  #isDisposed = false;

  constructor(options: LockConnectionOptions) {
    this.#options = options;
    this.#silenceMaxMs = options.silenceMaxMs ?? SILENCE_MAX_MS;
  }

  /** Takes the lock if it is free. Returns whether this connection holds it. */
  async tryAcquire(key: string, name: string): Promise<boolean> {
    if (this.#isTrusted(key)) return true;
    await this.#step(async (client) => {
      if (!this.#held.has(key)) await this.#lock(client, key, name);
      else if (!this.#isTrusted(key)) await this.#ask(client, 'select');
    });
    return this.#held.has(key);
  }

  /** Releases the locks at once. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#isDisposed = true;
    await this.#lastStep;
    await this.#close();
  }

  #isTrusted(key: string): boolean {
    const ageMs = performance.now() - this.#confirmedAtMs;
    return this.#held.has(key) && ageMs < this.#silenceMaxMs * TRUSTED_SHARE;
  }

  /** Runs one step at a time. Any failure closes the connection. */
  #step(work: (client: pg.Client) => Promise<unknown>): Promise<unknown> {
    this.#lastStep = this.#lastStep.then(async () => {
      if (this.#isDisposed) return;
      try {
        await work((this.#client ??= await this.#open()));
      } catch (cause) {
        this.#lose(cause);
      }
    });
    return this.#lastStep;
  }

  async #lock(client: pg.Client, key: string, name: string): Promise<void> {
    const isFirst = this.#held.size === 0;
    if (isFirst) await client.query('begin isolation level read committed');
    // A statement with parameters would keep its snapshot until the next one.
    const { rows } = await this.#ask(
      client,
      `select set_config('idle_in_transaction_session_timeout', '${this.#silenceMaxMs}', true),
        pg_try_advisory_xact_lock('${BigInt(key)}'::bigint) as acquired`,
    );
    // The connection can have ended right after its answer.
    if (client !== this.#client) return;
    if (rows[0]?.acquired === true) {
      this.#held.set(key, name);
      this.#options.log?.info({ lock: name }, 'advisory lock acquired');
      this.#heartbeat ??= this.#startHeartbeat();
    } else if (isFirst) await client.query('rollback');
  }

  /** The locks live as long as their transaction. An answer proves that both exist. */
  async #ask(client: pg.Client, text: string) {
    const sentAtMs = performance.now();
    this.#heartbeat?.refresh();
    const result = await client.query<{ acquired?: boolean }>(text);
    this.#confirmedAtMs = sentAtMs;
    return result;
  }

  /** Shows the server that this process is alive while nobody asks for a lock. */
  #startHeartbeat(): NodeJS.Timeout {
    const beat = () => void this.#step((client) => this.#ask(client, 'select'));
    return setInterval(beat, this.#silenceMaxMs / HEARTBEATS_PER_SILENCE).unref();
  }

  async #open(): Promise<pg.Client> {
    const client = await connectClient(this.#options.url, {
      application_name: `lock ${this.#options.name}`,
      connectionTimeoutMillis: CONNECT_TIMEOUT_MS,
      query_timeout: QUERY_TIMEOUT_MS,
      keepAlive: true,
    });
    client.on('error', (cause) => {
      if (client === this.#client) this.#lose(cause);
    });
    return client;
  }

  #lose(cause: unknown): void {
    for (const lock of this.#held.values())
      this.#options.log?.warn({ err: cause, lock }, 'advisory lock lost');
    // Not awaited: a dead connection would delay the answer.
    void this.#close();
  }

  async #close(): Promise<void> {
    const client = this.#client;
    this.#client = undefined;
    this.#held.clear();
    clearInterval(this.#heartbeat);
    this.#heartbeat = undefined;
    await client?.end().catch(() => undefined);
  }
}
