import { type Bus, type SharedWakeUps } from '@whoosh/bus';
import { publishedEvents } from '@whoosh/contracts';
import { AdvisoryLock, type Connection, type LockConnection } from '@whoosh/db';
import { classifyFailure, isDependencyUnavailable } from '@whoosh/contracts/failures';
import { pause, WakeSignal } from '@whoosh/lifecycle';
import { backoffMs } from '@whoosh/stdx';
import { type Log, type Registry } from '@whoosh/lifecycle/telemetry';
import { sql } from 'kysely';
import { listPublished } from './list-published.ts';
import { OutboxMetrics } from './metrics.ts';
import { OutboxLag } from './outbox-lag.ts';
import { type Retention, RETENTION_DEFAULT, TableCleaner } from './table-cleaner.ts';
import { type OutboxService, outboxTable, WITHOUT_FLUSH } from './tables.ts';

export interface OutboxRelayOptions {
  readonly service: OutboxService;
  readonly db: Connection;
  /** The connection for the locks of the service. */
  readonly locks: LockConnection;
  readonly bus: Bus;
  readonly log: Log;
  readonly registry: Registry;
  /** How long the tables of the service keep their rows. */
  readonly retention?: Retention | undefined;
  /** Rows per query. */
  readonly batchMax?: number;
}

const BATCH_MAX_DEFAULT = 200;
/** A relay without the lock tries to get it this often. */
const LOCK_EVERY_MS = 1_000;
/** The measurement of the lag finds rows whose wake-up was lost. This poll only matters when that hangs. */
const POLL_MS = 30_000;
/** Published rows wait this long for their mark, so that one commit serves several events. A query for new rows also sets it. */
const MARK_AFTER_MS = 1_000;
/** The stream must store this many events within the timeout of one. */
const IN_FLIGHT_MAX = 25;
/** After this many rows at once, the relay lets the next ones collect. Every consumer then gets them in fewer packets. */
const BURST_ROWS = 8;
const BURST_PAUSE_MS = 30;
const RETRY = { baseMs: 100, maxMs: 5_000 };

interface Row {
  readonly id: string;
  readonly entity: string;
  readonly subject: string;
  readonly headers: unknown;
  readonly body: unknown;
}

/**
 * Publishes the rows of `<service>_outbox` in their order, at least once. The stream ignores an event that it has already
 * (`Nats-Msg-Id` = event id). One replica publishes, the others wait for its advisory lock. Each one lists the published
 * events for consumers that have missed some.
 */
export class OutboxRelay {
  readonly #options: OutboxRelayOptions;
  readonly #metrics: OutboxMetrics;
  readonly #lag: OutboxLag;
  readonly #wakeSignal = new WakeSignal();
  /** The stream has these events; their rows do not show it yet. */
  #unmarked: string[] = [];
  /** Monotonic time. */
  #markAtMs = 0;
  #replicas: SharedWakeUps | undefined;
  #isHolder = false;

  constructor(options: OutboxRelayOptions) {
    this.#options = options;
    this.#lag = new OutboxLag(options);
    this.#metrics = new OutboxMetrics(options.registry, () => this.#lag.seconds());
    options.bus.serve(
      publishedEvents.BY_SERVICE[options.service],
      listPublished(options.db, options.service),
    );
  }

  /** The age of the oldest unpublished event in seconds; 0 when there is none. It grows while it cannot be measured. */
  lagSeconds(): number {
    return this.#lag.seconds();
  }

  /** Call it after a commit with events. The replica that publishes looks for new rows at once. */
  wake(): void {
    if (!this.#isHolder) this.#replicas?.wakeOthers();
    this.#wakeSignal.wake();
  }

  /** Publishes until the signal aborts. Survives every failure of the database and of NATS. */
  async run(signal: AbortSignal): Promise<void> {
    const { service, locks, bus, log } = this.#options;
    const lock = new AdvisoryLock({ connection: locks, name: `${service} outbox` });
    const wake = () => this.#wakeSignal.wake();
    using replicas = bus.shareWakeUps('outbox', wake);
    this.#replicas = replicas;
    // Loops of their own: publishing can hang, and a large clean-up must not delay it.
    const others = [this.#lag.run(signal, wake), this.#clean(lock, signal)];
    for (let failures = 0; !signal.aborted;) {
      try {
        if (!(await this.#holds(lock))) await pause(LOCK_EVERY_MS, signal);
        else await this.#publishBatch(signal);
        failures = 0;
      } catch (error) {
        failures += 1;
        const waitMs = backoffMs(RETRY, failures, Math.random());
        const level = isDependencyUnavailable(error) ? 'warn' : 'error';
        log[level]({ err: error, wait_ms: waitMs }, 'events not published, trying again');
        await pause(waitMs, signal);
      }
    }
    // Rows that stay unmarked are published again, and the stream ignores them.
    if (this.#unmarked.length > 0) await this.#markAndRead(0, true).catch(() => undefined);
    await Promise.all(others);
  }

  async #rest(published: number, signal: AbortSignal): Promise<void> {
    if (published >= BURST_ROWS) await pause(BURST_PAUSE_MS, signal);
    const untilMarkMs = Math.max(1, Math.ceil(this.#markAtMs - performance.now()));
    await this.#wakeSignal.sleep(this.#unmarked.length > 0 ? untilMarkMs : POLL_MS, signal);
  }

  async #holds(lock: AdvisoryLock): Promise<boolean> {
    const wasHolder = this.#isHolder;
    this.#isHolder = await lock.tryAcquire();
    // The last wake-up was meant for the replica that has taken over.
    if (wasHolder && !this.#isHolder) this.#replicas?.wakeOthers();
    return this.#isHolder;
  }

  /** Rests unless there may be more rows. */
  async #publishBatch(signal: AbortSignal): Promise<void> {
    const { batchMax = BATCH_MAX_DEFAULT } = this.#options;
    const isMarkDue = this.#unmarked.length >= batchMax || performance.now() >= this.#markAtMs;
    const rows = await this.#markAndRead(batchMax, isMarkDue);
    if (this.#unmarked.length === 0) this.#markAtMs = performance.now() + MARK_AFTER_MS;
    for (const group of independentGroups(rows)) {
      const results = await Promise.allSettled(group.map((row) => this.#publish(row)));
      this.#unmarked.push(
        ...group.filter((_, at) => results[at]?.status === 'fulfilled').map(({ id }) => id),
      );
      for (const result of results) if (result.status === 'rejected') throw result.reason;
    }
    if (rows.length < batchMax) await this.#rest(rows.length, signal);
  }

  /**
   * Marks the published rows, and returns the next ones. The commit does not wait for the disk: after a crash of PostgreSQL the last
   * events are published again, as after a crash of this process.
   */
  async #markAndRead(batchMax: number, marks: boolean): Promise<Row[]> {
    const { db, service } = this.#options;
    const outbox = sql.table(outboxTable(service));
    const { rows } = await sql<Row>`
      with marked as (
        update ${outbox} set published_at = now()
        where id = any(${marks ? this.#unmarked : []}::uuid[]) and published_at is null and ${WITHOUT_FLUSH}
      )
      select id, life_id as entity, subject, headers, body from ${outbox}
      where published_at is null and id <> all(${this.#unmarked}::uuid[]) order by seq limit ${batchMax}`.execute(
      db,
    );
    if (marks) this.#unmarked = [];
    return rows;
  }

  async #publish(row: Row): Promise<void> {
    const { bus } = this.#options;
    const headers = row.headers as Record<string, string>;
    try {
      const { duplicate } = await bus.publishToStream(row.subject, row.body, { id: row.id, headers });
      this.#metrics.published.inc({ outcome: duplicate ? 'duplicate' : 'stored' });
    } catch (error) {
      // An event that NATS never accepts, such as one that is too large, must not stop the events after it.
      if (classifyFailure(error).class !== 'invalid') throw error;
      await this.#storeDeadLetter(row, headers, error as Error);
    }
  }

  /** The dead letter names the row. The body stays in the table. */
  async #storeDeadLetter(row: Row, headers: Record<string, string>, error: Error): Promise<void> {
    const { bus, service, log } = this.#options;
    const bytes = Buffer.byteLength(JSON.stringify(row.body));
    log.error(
      { err: error, event: row.id, subject: row.subject, bytes },
      'event rejected, stored as dead letter',
    );
    await bus.storeDeadLetter({
      consumer: `${service}-outbox`,
      subject: row.subject,
      headers,
      body: new TextEncoder().encode(JSON.stringify({ id: row.id, bytes, table: outboxTable(service) })),
      reason: error.message,
      attempts: 1,
      key: row.id,
    });
    this.#metrics.published.inc({ outcome: 'rejected' });
  }

  async #clean(lock: AdvisoryLock, signal: AbortSignal): Promise<void> {
    const { retention = RETENTION_DEFAULT } = this.#options;
    await new TableCleaner({ ...this.#options, retention }).run(() => lock.tryAcquire(), signal);
  }
}

/**
 * Cuts the rows into groups that are sent without waiting in between. A group has one event per entity, so an event that fails is never
 * overtaken by a later one of its entity.
 */
function* independentGroups(rows: readonly Row[]): Generator<Row[]> {
  let group: Row[] = [];
  for (const row of rows) {
    if (group.length === IN_FLIGHT_MAX || group.some(({ entity }) => entity === row.entity)) {
      yield group;
      group = [];
    }
    group.push(row);
  }
  yield group;
}
