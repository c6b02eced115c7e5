/** How long planned work waits. `isDue` of `@whoosh/stdx` decides with these times whether it must wait longer. */
import { type Backoff, backoffCeilingMs, type Instant } from '@whoosh/stdx';

/** Open pull requests and plans are reconciled this often without a hint. */
export const OPEN_INTERVAL_MS = 5 * 60_000;
/** After a failure, only what has failed waits. It is never given up. */
export const RETRY_DELAY: Backoff = { baseMs: 5_000, maxMs: 3_600_000 };

/** @param failures those in a row before this one */
export function retryTime(now: Instant, failures: number): Instant {
  return now + backoffCeilingMs(RETRY_DELAY, failures + 1);
}
