import { type Timers, type WakeSignal } from '@whoosh/lifecycle';

const SKIP_MS = 1_000;

const skipping = new Set<TestClock>();

/** `until` calls it while its test waits. Returns false when no clock skips. */
export function skipIdleTime(): boolean {
  for (const clock of skipping) if (clock.isIdle) clock.advance(SKIP_MS);
  return skipping.size > 0;
}

/**
 * The clock and the timers of a service under test. It runs as the real one does, and can also jump ahead. While a test waits with `until`
 * and all jobs sleep, it jumps second by second. So a poll, a back-off or a deadline takes no real time, and keeps its order.
 */
export class TestClock implements Timers, Disposable {
  #aheadMs = 0;
  readonly #sleeping = new Set<{ readonly untilMs: number; readonly end: AbortController }>();
  /** The jobs between two sleeps, each with the signal that stops it. */
  readonly #working = new Map<WakeSignal, AbortSignal>();

  /** @param skips false beside a server with its own clock, whose work would seem to take long */
  constructor({ skips = true } = {}) {
    if (skips) skipping.add(this);
  }

  get isIdle(): boolean {
    return this.#working.values().every(({ aborted }) => aborted);
  }

  now(): number {
    return Date.now() + this.#aheadMs;
  }

  monotonicMs(): number {
    return performance.now() + this.#aheadMs;
  }

  /** The jobs that are due afterwards begin their round. */
  advance(ms: number): void {
    this.#aheadMs += ms;
    for (const { untilMs, end } of this.#sleeping) if (untilMs <= this.monotonicMs()) end.abort();
  }

  async sleep(wake: WakeSignal, timeoutMs: number, signal: AbortSignal): Promise<boolean> {
    const sleep = { untilMs: this.monotonicMs() + timeoutMs, end: new AbortController() };
    this.#working.delete(wake);
    this.#sleeping.add(sleep);
    const wasWoken = await wake.sleep(timeoutMs, AbortSignal.any([signal, sleep.end.signal]));
    this.#sleeping.delete(sleep);
    this.#working.set(wake, signal);
    return wasWoken;
  }

  [Symbol.dispose](): void {
    skipping.delete(this);
  }
}
