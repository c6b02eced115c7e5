import { pause, systemClock } from '@whoosh/lifecycle';
import { type ClockReading, hasTimeGap } from './domain/time-gap.ts';

const CHECK_INTERVAL_MS = 1_000;

/** The wall clock minus the monotonic clock. */
export function systemClockOffsetMs(): number {
  return systemClock.now() - performance.now();
}

/** Finds out whether the clock jumped, or machine or process slept, since the last call of `hasNew`. */
export class TimeGaps {
  readonly #offsetMs: () => number;
  #last: ClockReading;
  #isFound = false;

  constructor(offsetMs: () => number) {
    this.#offsetMs = offsetMs;
    this.#last = this.#read();
  }

  /** Checks all the time. A caller that can wait for the database needs this: otherwise its own wait looks like a gap. */
  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      this.#check();
      await pause(CHECK_INTERVAL_MS, signal);
    }
  }

  hasNew(): boolean {
    this.#check();
    const isFound = this.#isFound;
    this.#isFound = false;
    return isFound;
  }

  #check(): void {
    const last = this.#last;
    this.#last = this.#read();
    this.#isFound ||= hasTimeGap(last, this.#last);
  }

  #read(): ClockReading {
    return { monotonicMs: performance.now(), offsetMs: this.#offsetMs() };
  }
}
