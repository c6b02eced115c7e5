import { isDependencyUnavailable } from '@whoosh/contracts/failures';
import { systemTimers, type Timers, WakeSignal } from '@whoosh/lifecycle';
import { type Clock, type Instant } from '@whoosh/stdx';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { type Expression, type Kysely, sql, type SqlBool } from 'kysely';
import { type DB } from './schema.ts';

const LOOK_INTERVAL_MS = 1_000;
/** A job without work still runs this often, for what its condition does not show. */
const FALLBACK_MS = 30_000;

/** An SQL condition that is true whenever the job has something to do. It may also be true when the job has nothing to do. */
export type HasWork = (now: Instant) => Expression<SqlBool>;

export interface WorkWatchOptions {
  readonly db: Kysely<DB>;
  readonly clock: Clock;
  readonly timers?: Timers;
  readonly log: Log;
}

/**
 * Lets the jobs of a service sleep while they have no work. One statement per second asks for all of them. It reads the tables, so it
 * also finds a deadline that has passed and the rows of another replica, and no notification can get lost.
 */
export class WorkWatch {
  readonly #options: WorkWatchOptions;
  readonly #jobs = new Map<WatchedJob, HasWork>();

  constructor(options: WorkWatchOptions) {
    this.#options = options;
  }

  add(hasWork: HasWork): WatchedJob {
    const job = new WatchedJob(this.#options.timers);
    this.#jobs.set(job, hasWork);
    return job;
  }

  async run(signal: AbortSignal): Promise<void> {
    const { timers = systemTimers } = this.#options;
    const wake = new WakeSignal();
    for (;;) {
      await timers.sleep(wake, LOOK_INTERVAL_MS, signal);
      if (signal.aborted) return;
      await this.look();
    }
  }

  /** Without an answer, all jobs run as if they had work. They report the outage. */
  async look(): Promise<void> {
    const { db, clock, log } = this.#options;
    const jobs = [...this.#jobs];
    if (jobs.length === 0) return;
    const conditions = jobs.map(([, hasWork]) => hasWork(clock.now()));
    const answers = await sql<{ work: boolean[] }>`select array[${sql.join(conditions)}]::boolean[] as work`
      .execute(db)
      .then(({ rows }) => rows[0]?.work)
      .catch((cause: unknown) => {
        // The jobs still work, so nothing else would show a condition that is invalid.
        log[isDependencyUnavailable(cause) ? 'debug' : 'warn']({ err: cause }, 'work of the jobs not read');
      });
    jobs.forEach(([job], index) => job.observe(answers?.[index] ?? true));
  }
}

export class WatchedJob {
  readonly #timers: Timers;
  #hasWork = true;
  #hadWork = true;
  /** Set while the job sleeps beyond its interval. */
  #idle: WakeSignal | undefined;

  constructor(timers: Timers = systemTimers) {
    this.#timers = timers;
  }

  /** The result of the last look. */
  get hasWork(): boolean {
    return this.#hasWork;
  }

  observe(hasWork: boolean): void {
    this.#hasWork = hasWork;
    if (hasWork) this.#idle?.wake();
  }

  /** Sleeps for the interval, and then until there is work. A wake-up ends the sleep at once. */
  async sleep(wake: WakeSignal, intervalMs: number, signal: AbortSignal): Promise<void> {
    // The last pass can have begun before the work ended, so one more follows it.
    const needsPass = this.#hadWork;
    const wasWoken = await this.#timers.sleep(wake, intervalMs, signal);
    this.#hadWork = wasWoken || this.#hasWork;
    if (needsPass || this.#hadWork) return;
    this.#idle = wake;
    this.#hadWork = await this.#timers.sleep(wake, Math.max(0, FALLBACK_MS - intervalMs), signal);
    this.#idle = undefined;
  }
}
