import { setTimeout as wait } from 'node:timers/promises';
import { isDependencyUnavailable } from '@whoosh/contracts/failures';
import { backoffMs } from '@whoosh/stdx';

const RETRY = { baseMs: 250, maxMs: 5_000 };

/**
 * Repeats a query as long as the database is unavailable. Throws the last error when the signal aborts. Services use it for what they need at their start: during an update, Docker
 * restores the old version when a new process ends.
 */
export async function untilAvailable<T>(query: () => Promise<T>, signal: AbortSignal): Promise<T> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await query();
    } catch (cause) {
      if (signal.aborted || !isDependencyUnavailable(cause)) throw cause;
      await wait(backoffMs(RETRY, attempt, Math.random()), undefined, { signal }).catch(() => {
        throw cause;
      });
    }
  }
}
