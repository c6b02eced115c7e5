import { type AdvisoryLock } from '@whoosh/db';
import { classifyFailure, isDependencyUnavailable } from '@whoosh/failures';
import { FORGE, type Forge, isUnavailableAfter } from '@whoosh/forge';
import { storedError } from '@whoosh/outbox';
import { backoffCeilingMs, type Clock, type Instant } from '@whoosh/stdx';
import { type Log } from '@whoosh/telemetry';
import { Blocked, isLasting } from './domain/blocked.ts';
import { RETRY_DELAY } from './domain/planned-time.ts';

export interface ReconcileDueDeps {
  readonly lock: AdvisoryLock;
  readonly forge: Forge;
  readonly clock: Clock;
  readonly log: Log;
}

export interface DueRow {
  readonly taskId: string;
  readonly pullRequest: number | null;
  readonly failures: number;
  /** When the row became due. */
  readonly dueAt: Instant;
}

/** Stored rows that the monitor reconciles with Gitea, such as attempts with their pull requests. */
export interface Reconciler<Due extends DueRow> {
  due(now: Instant, limit: number): Promise<Due[]>;
  /** Returns when to reconcile again; null waits for a hint. */
  reconcile(due: Due): Promise<Instant | null>;
  /** Plans the next reconciliation, unless a change has made the row due again meanwhile. */
  reconciled(due: Due, nextAt: Instant | null): Promise<void>;
  failed(due: Due, reason: string, retryAt: Instant): Promise<void>;
  /** Tells people of a failure that lasts. The reason ends with what happens next. */
  stuck(due: Due, reason: string): Promise<void>;
}

/** Ends the reason of each failure that is not {@link Blocked}. */
export const TRIES_AGAIN = 'WHOOSH tries again.';

const ROWS_PER_ROUND = 50;
const CONCURRENT_MAX = 4;
/** An outage counts no failures, so the time decides whether it lasts. */
const OUTAGE_UNTIL_REPORT_MS = 15_000;
/** Without them, nothing works. */
const OWN_DEPENDENCIES = new Set([undefined, 'database', 'nats']);

/** One round over the rows that are due. */
export async function reconcileDue<Due extends DueRow>(
  deps: ReconcileDueDeps,
  reconciler: Reconciler<Due>,
): Promise<void> {
  if (!(await deps.lock.tryAcquire())) return;
  const waiting = await reconciler.due(deps.clock.now(), ROWS_PER_ROUND);
  const next = async (): Promise<void> => {
    for (let due = waiting.shift(); due !== undefined; due = waiting.shift()) {
      // When Gitea is unavailable, all rows wait for the next round.
      if (!(await reconcileOne(deps, reconciler, due))) waiting.length = 0;
    }
  };
  await Promise.all(Array.from({ length: CONCURRENT_MAX }, next));
}

/** Returns false when Gitea is unavailable. */
async function reconcileOne<Due extends DueRow>(
  { forge, clock, log }: ReconcileDueDeps,
  reconciler: Reconciler<Due>,
  due: Due,
): Promise<boolean> {
  try {
    await reconciler.reconciled(due, await reconciler.reconcile(due));
    return true;
  } catch (error) {
    const { dependency } = classifyFailure(error);
    if (isDependencyUnavailable(error) && OWN_DEPENDENCIES.has(dependency)) throw error;
    const isOutage = dependency === FORGE && (await isUnavailableAfter(forge, error));
    // An outage has its own report, and does not make an open pull request stuck.
    const isOverdue = due.pullRequest === null && clock.now() - due.dueAt >= OUTAGE_UNTIL_REPORT_MS;
    if (isOutage ? isOverdue : isLasting(error, due)) {
      const failure = `${storedError(error).replace(/\.$/, '')}. ${TRIES_AGAIN}`;
      await reconciler.stuck(due, error instanceof Blocked ? error.message : failure);
    }
    if (isOutage) {
      log.warn({ err: error }, 'gitea unavailable, all pull requests wait');
      return false;
    }
    const retryAt = clock.now() + backoffCeilingMs(RETRY_DELAY, due.failures + 1);
    log.warn({ err: error, task: due.taskId }, 'pull request not reconciled, trying again later');
    await reconciler.failed(due, storedError(error), retryAt);
    return true;
  }
}
