import { type Log } from '@whoosh/lifecycle/telemetry';
import { keptSince, type ReportStore } from './store/reports.ts';

/** Rows per step, so that a report does not have to wait. */
const SWEEP_ROWS_MAX = 1_000;
const SWEEP_EVERY_MS = 3_600_000;

export interface SweepOptions {
  readonly store: Pick<ReportStore, 'deleteOlderThan'>;
  readonly log: Pick<Log, 'info' | 'warn'>;
  /** Unix milliseconds. Default: the system's clock. */
  readonly nowMs?: () => number;
  readonly rowsMax?: number;
}

/**
 * Deletes old reports from `bar_reports` in steps. After a full step, the next one follows at once, otherwise
 * after an hour. Never fails, because old rows can wait.
 */
export class Sweep {
  readonly #options: SweepOptions;
  readonly #nowMs: () => number;
  #dueAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: SweepOptions) {
    this.#options = options;
    this.#nowMs = options.nowMs ?? Date.now;
  }

  /** Returns the number of deleted rows; undefined while it rests. */
  async step(): Promise<number | undefined> {
    const { store, log, rowsMax = SWEEP_ROWS_MAX } = this.#options;
    const nowMs = this.#nowMs();
    const restMs = this.#dueAtMs - nowMs;
    // A longer rest means that the clock was set back.
    if (restMs > 0 && restMs <= SWEEP_EVERY_MS) return undefined;
    try {
      const rows = await store.deleteOlderThan(keptSince(nowMs), rowsMax);
      if (rows > 0) log.info({ rows }, 'old reports deleted');
      if (rows < rowsMax) this.#dueAtMs = nowMs + SWEEP_EVERY_MS;
      return rows;
    } catch (cause) {
      log.warn({ err: cause }, 'cannot delete old reports');
      this.#dueAtMs = nowMs + SWEEP_EVERY_MS;
      return 0;
    }
  }
}
