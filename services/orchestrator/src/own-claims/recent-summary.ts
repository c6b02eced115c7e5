import { type taskSummary } from '@whoosh/contracts';

/** Counting reads the index of all tasks, so a burst of changes shares one reading. */
const PAUSE_MS = 5_000;
/** Old tasks are deleted without an event. */
const KEPT_MS = 5 * 60_000;

/** The newest summary of the tasks. It is read in the background, so that no StatusClaim waits for the monitor. */
export class RecentSummary {
  /** Undefined before the first reading, and after one that has failed. */
  value: taskSummary.TaskSummary | undefined;
  readonly #read: () => Promise<taskSummary.TaskSummary | undefined>;
  #askedAtMs = Number.NEGATIVE_INFINITY;
  #isOutdated = true;
  #isReading = false;

  /** @param read never rejects */
  constructor(read: () => Promise<taskSummary.TaskSummary | undefined>) {
    this.#read = read;
  }

  invalidate(): void {
    this.#isOutdated = true;
  }

  /** @param nowMs a monotonic time */
  async refresh(nowMs: number): Promise<void> {
    const waitMs = this.#isOutdated || this.value === undefined ? PAUSE_MS : KEPT_MS;
    if (this.#isReading || nowMs - this.#askedAtMs < waitMs) return;
    this.#askedAtMs = nowMs;
    this.#isOutdated = false;
    this.#isReading = true;
    this.value = await this.#read();
    this.#isReading = false;
  }
}
