import { setTimeout as delay } from 'node:timers/promises';
import { skipIdleTime } from './test-clock.ts';
import { timed } from './time-use.ts';

const EVERY_MS = 10;
/** Asking takes processor time from the work, so a long wait asks less often. A benchmark times its waits, and keeps its pace. */
const PAUSE_PER_WAITED_MS = process.env['VITEST'] === undefined ? 0 : 0.1;
const GROWTH_MAX = 20;
const GROWN_PAUSE_MS_MAX = 1_500;

export interface UntilOptions {
  readonly timeoutMs?: number;
  readonly everyMs?: number;
  /** What the test waits for, for the error message. A function is called at the end. */
  readonly describe?: string | (() => string);
}

/**
 * Waits until the predicate returns a truthy value, and returns this value. An exception of the predicate
 * counts as "not yet". The last exception is the cause of the timeout error. Meanwhile, a `TestClock` skips idle time.
 */
export function until<T>(
  predicate: () => T | Promise<T>,
  options: UntilOptions = {},
): Promise<Exclude<T, undefined | null | false>> {
  return timed('waiting', () => ask(predicate, options));
}

async function ask<T>(
  predicate: () => T | Promise<T>,
  { timeoutMs = 30_000, everyMs = EVERY_MS, describe = 'the condition' }: UntilOptions,
): Promise<Exclude<T, undefined | null | false>> {
  const startedMs = performance.now();
  let cause: unknown;
  for (;;) {
    try {
      const answer = await predicate();
      cause = undefined;
      if (answer !== undefined && answer !== null && answer !== false) {
        return answer as Exclude<T, undefined | null | false>;
      }
    } catch (error) {
      cause = error;
    }
    const waitedMs = performance.now() - startedMs;
    if (waitedMs >= timeoutMs) {
      const what = typeof describe === 'function' ? describe() : describe;
      throw new Error(`Waited ${timeoutMs} ms without success for ${what}`, { cause });
    }
    const grownMs = Math.min(waitedMs * PAUSE_PER_WAITED_MS, everyMs * GROWTH_MAX, GROWN_PAUSE_MS_MAX);
    await delay(skipIdleTime() ? EVERY_MS : Math.max(everyMs, grownMs));
  }
}
