import { BoundedMap, type Clock, type Instant } from '@whoosh/stdx';
import { OPEN_INTERVAL_MS } from './domain/planned-time.ts';
import { type DueRow, type Reconciler } from './reconcile-due.ts';

/** With this pause between two rechecks, 60 rows still get one in each {@link OPEN_INTERVAL_MS}. */
export const RECHECK_PAUSE_MS = 5_000;
const REMEMBERED_MAX = 100_000;

interface Recheck {
  /** The stored time. A hint replaces it, and the row is then reconciled at once. */
  readonly dueAt: Instant;
  /** In monotonic milliseconds. Undefined until the recheck is due. */
  readonly turnAt?: number;
}

/**
 * Gives the rechecks without a hint a fixed budget: they take turns, so more rows cause no more requests. Hints, retries and shorter waits
 * are never delayed. The turns are not stored, so each row gets its first recheck on time after a restart.
 */
export function withRecheckBudget<Due extends DueRow>(
  reconcile: Reconciler<Due>['reconcile'],
  clock: Clock,
  monotonicMs = () => performance.now(),
): Reconciler<Due>['reconcile'] {
  const rechecks = new BoundedMap<string, Recheck>(REMEMBERED_MAX);
  let freeAt = Number.NEGATIVE_INFINITY;
  const takeTurn = (nowMs: number): number => {
    const turnAt = Math.max(nowMs, freeAt);
    freeAt = turnAt + RECHECK_PAUSE_MS;
    return turnAt;
  };
  return async (due) => {
    const [recheck, now, nowMs] = [rechecks.get(due.taskId), clock.now(), monotonicMs()];
    rechecks.delete(due.taskId);
    const turnAt = recheck?.dueAt === due.dueAt ? (recheck.turnAt ?? takeTurn(nowMs)) : nowMs;
    if (turnAt > nowMs) {
      // A later time would look like a clock that was set back.
      const dueAt = now + Math.min(Math.ceil(turnAt - nowMs), OPEN_INTERVAL_MS);
      rechecks.set(due.taskId, { dueAt, turnAt });
      return dueAt;
    }
    const nextAt = await reconcile(due);
    if (nextAt !== null && nextAt >= now + OPEN_INTERVAL_MS) rechecks.set(due.taskId, { dueAt: nextAt });
    return nextAt;
  };
}
