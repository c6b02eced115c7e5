import { type AdvisoryLock } from '@whoosh/db';
import { classifyFailure, isDependencyUnavailable } from '@whoosh/contracts/failures';
import { FORGE, type Forge, isUnavailableAfter } from '@whoosh/forge';
import { type WakeSignal } from '@whoosh/lifecycle';
import { storedError } from '@whoosh/outbox';
import { backoffCeilingMs, type Clock, type Instant } from '@whoosh/stdx';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { Blocked, isLasting } from './domain/blocked.ts';
import { RETRY_DELAY } from './domain/planned-time.ts';

export interface ReconcileDueDeps {
  readonly lock: AdvisoryLock;
  /** The signal of the job. */
  readonly wake: WakeSignal;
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
  /**
   * Tells people of a failure that lasts. The reason ends with what happens next.
   *
   * @param isOwnText false when it can quote Gitea or another program
   */
  stuck(due: Due, reason: string, isOwnText: boolean): Promise<void>;
}

const ROWS_PER_ROUND = 50;
const CONCURRENT_MAX = 4;
/** How soon a round notices a row that became due without a wake-up, while a slow one is under way. */
const REFILL_INTERVAL_MS = 500;
/** An outage counts no failures, so the time decides whether it lasts. */
const OUTAGE_UNTIL_REPORT_MS = 15_000;
/** Without them, nothing works. */
const OWN_DEPENDENCIES = new Set([undefined, 'database', 'nats']);

/** One round over the rows that are due. A slow request, such as a merge, does not keep other rows waiting for the next round. */
export async function reconcileDue<Due extends DueRow>(
  deps: ReconcileDueDeps,
  reconciler: Reconciler<Due>,
): Promise<void> {
  if (!(await deps.lock.tryAcquire())) return;
  const waiting = await reconciler.due(deps.clock.now(), ROWS_PER_ROUND);
  const running = new Map<Due, Promise<void>>();
  let rowsLeft = ROWS_PER_ROUND - waiting.length;
  const start = async (due: Due): Promise<void> => {
    const isAvailable = await reconcileOne(deps, reconciler, due).finally(() => running.delete(due));
    // When Gitea is unavailable, all rows wait for the next round.
    if (!isAvailable) rowsLeft = waiting.length = 0;
  };
  const refill = async (): Promise<void> => {
    // This comes before the query, which can return the former state of a row that ends meanwhile.
    const busy = new Set(running.keys().map(({ taskId }) => taskId));
    const rows = await reconciler.due(deps.clock.now(), ROWS_PER_ROUND);
    const added = rows.filter(({ taskId }) => !busy.has(taskId)).slice(0, rowsLeft);
    waiting.push(...added);
    rowsLeft -= added.length;
  };
  let wasWoken = false;
  try {
    while (waiting.length > 0 || running.size > 0) {
      for (const due of waiting.splice(0, CONCURRENT_MAX - running.size)) running.set(due, start(due));
      const hasRoom = running.size < CONCURRENT_MAX && rowsLeft > 0;
      const rest = new AbortController();
      const resting = hasRoom ? [deps.wake.sleep(REFILL_INTERVAL_MS, rest.signal)] : [];
      await Promise.race([...running.values(), ...resting]).finally(() => rest.abort());
      if (await resting[0]) wasWoken = true;
      if (hasRoom && running.size > 0) await refill();
      if (waiting.length > 0 && !(await deps.lock.tryAcquire())) rowsLeft = waiting.length = 0;
    }
  } finally {
    // After a failure, the next round would start these rows again. Gitea can open two pull requests when both requests arrive at once.
    await Promise.allSettled(running.values());
  }
  // The wake-up can be for a row that was under way.
  if (wasWoken) deps.wake.wake();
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
      const failure = `${storedError(error).replace(/\.$/, '')}. WHOOSH tries again.`;
      const isOwnText = error instanceof Blocked;
      await reconciler.stuck(due, isOwnText ? error.message : failure, isOwnText);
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
