import { type WakeSignal } from '@whoosh/lifecycle';

/** Runs a job at once, and again after each interval or wake-up. The returned function ends when its signal aborts. */
export function repeat(
  { everyMs, wake }: { everyMs: number; wake: WakeSignal },
  job: () => Promise<unknown>,
): (signal: AbortSignal) => Promise<void> {
  return async (signal) => {
    while (!signal.aborted) {
      await job();
      await wake.sleep(everyMs, signal);
    }
  };
}
