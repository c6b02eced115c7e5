import { type Backoff, backoffMs } from '@whoosh/stdx';
import { type Log, outsideTrace } from './telemetry/index.ts';
import { pause } from './pause.ts';

export interface SuperviseOptions {
  readonly log: Log;
  readonly backoff?: Backoff;
  /** Stops the loop. Disposing stops it too. */
  readonly stopping?: AbortSignal;
}

const BACKOFF: Backoff = { baseMs: 100, maxMs: 10_000 };

/**
 * Runs a background loop. After an error, starts it again with a back-off, until it returns or is stopped. A run that is longer than the
 * longest wait resets the back-off. Disposing aborts the loop's signal and waits for its end.
 */
export function supervise(
  name: string,
  loop: (signal: AbortSignal) => Promise<void>,
  { log, backoff = BACKOFF, stopping }: SuperviseOptions,
): AsyncDisposable {
  const own = new AbortController();
  const signal = stopping === undefined ? own.signal : AbortSignal.any([own.signal, stopping]);
  const ended = keepRunning(name, loop, { log, backoff, signal });
  return {
    async [Symbol.asyncDispose]() {
      own.abort();
      await ended;
    },
  };
}

async function keepRunning(
  name: string,
  loop: (signal: AbortSignal) => Promise<void>,
  { log, backoff, signal }: { log: Log; backoff: Backoff; signal: AbortSignal },
): Promise<void> {
  let failures = 0;
  while (!signal.aborted) {
    const startedAt = performance.now();
    try {
      await outsideTrace(() => loop(signal));
      return;
    } catch (cause) {
      // A stopped loop may throw any error.
      if (signal.aborted) return;
      failures = performance.now() - startedAt > backoff.maxMs ? 1 : failures + 1;
      const waitMs = backoffMs(backoff, failures, Math.random());
      log.error(
        { err: cause, loop: name, failures, wait_ms: waitMs },
        'background loop failed, starting it again',
      );
      await pause(waitMs, signal);
    }
  }
}
