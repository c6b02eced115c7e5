import { type Connection } from '@whoosh/db';
import { sql } from 'kysely';
import { pause, WakeSignal } from '@whoosh/lifecycle';
import { type OutboxService, outboxTable } from './tables.ts';

const MEASURE_EVERY_MS = 5_000;
const WHILE_LAGGING_EVERY_MS = 1_000;
/** After this time without a measurement, that time counts as lag. */
const STALE_AFTER_MS = 10_000;

/**
 * Measures the age of the oldest unpublished event. Publishing can hang on a broken connection, so this has a loop of its own.
 * When the measurement hangs too, the lag grows by the time since the last one.
 */
export class OutboxLag {
  readonly #db: Connection;
  readonly #service: OutboxService;
  readonly #now: () => number;
  #seconds = 0;
  #hasRows = false;
  #measuredAt: number;

  constructor({
    db,
    service,
    now = () => performance.now(),
  }: {
    db: Connection;
    service: OutboxService;
    now?: () => number;
  }) {
    this.#db = db;
    this.#service = service;
    this.#now = now;
    this.#measuredAt = now();
  }

  seconds(): number {
    const unmeasuredMs = this.#now() - this.#measuredAt;
    return unmeasuredMs < STALE_AFTER_MS ? this.#seconds : this.#seconds + unmeasuredMs / 1_000;
  }

  /** Calls `onLag` each time that it finds an unpublished event. */
  async run(signal: AbortSignal, onLag: () => void): Promise<void> {
    const measured = new WakeSignal();
    while (!signal.aborted) {
      // A query that hangs must not hold the end of the process back.
      void this.measure()
        .catch(() => undefined)
        .finally(() => measured.wake());
      while (!signal.aborted && !(await measured.sleep(STALE_AFTER_MS, signal)));
      if (this.#hasRows) onLag();
      await pause(this.#hasRows ? WHILE_LAGGING_EVERY_MS : MEASURE_EVERY_MS, signal);
    }
  }

  async measure(): Promise<void> {
    const { lag } = await this.#db
      .selectFrom(outboxTable(this.#service))
      .select(sql<number | null>`extract(epoch from now() - min(created_at))::float8`.as('lag'))
      .where('published_at', 'is', null)
      .executeTakeFirstOrThrow();
    this.#seconds = lag ?? 0;
    this.#hasRows = lag !== null;
    this.#measuredAt = this.#now();
  }
}
