import { setTimeout as wait } from 'node:timers/promises';
import { type Beat } from '@whoosh/backbeat-sdk';

/** A turn can pass at any time. */
const QUICK_POLL_MS = 1_000;
/** Stays below the gateway's rate limit, also with two requests for each poll. */
const SLOW_POLL_MS = 2_500;

/** Waits until the council may have changed. Some phases change at downbeats, and the council needs a moment to store the change. */
export class PollTimer {
  #beat = new AbortController();

  onBeat({ index, windowFrom, barLength }: Pick<Beat, 'index' | 'windowFrom' | 'barLength'>): void {
    if (index === windowFrom + Math.min(1, barLength - 1)) this.#beat.abort();
  }

  async next(signal: AbortSignal, pace: 'quick' | 'slow' = 'slow'): Promise<void> {
    this.#beat = new AbortController();
    const either = AbortSignal.any([signal, this.#beat.signal]);
    await wait(pace === 'quick' ? QUICK_POLL_MS : SLOW_POLL_MS, undefined, { signal: either }).catch(
      () => undefined,
    );
    signal.throwIfAborted();
  }
}
