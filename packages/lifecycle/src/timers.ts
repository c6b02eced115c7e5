import { type WakeSignal } from './wake-signal.ts';

/** The time between the rounds of a job. A test passes its own, which can skip a wait. */
export interface Timers {
  /** For durations: nobody can set it back. */
  monotonicMs(): number;
  /** As {@link WakeSignal.sleep}. Each job sleeps on a signal of its own. */
  sleep(wake: WakeSignal, timeoutMs: number, signal: AbortSignal): Promise<boolean>;
}

export const systemTimers: Timers = {
  monotonicMs: () => performance.now(),
  sleep: (wake, timeoutMs, signal) => wake.sleep(timeoutMs, signal),
};
