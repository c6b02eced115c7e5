import { storedError } from '@whoosh/outbox';
import { type Instant } from '@whoosh/stdx';
import { Blocked, isLasting } from './domain/blocked.ts';
import { runDue, type RunDueDeps } from './run-due.ts';

export type ReconcileDueDeps = Required<RunDueDeps>;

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

const CONCURRENT_MAX = 4;
/** An outage counts no failures, so the time decides whether it lasts. */
const OUTAGE_UNTIL_REPORT_MS = 15_000;

export function reconcileDue<Due extends DueRow>(
  deps: ReconcileDueDeps,
  reconciler: Reconciler<Due>,
): Promise<void> {
  const report = (due: Due, error: unknown) =>
    error instanceof Blocked
      ? reconciler.stuck(due, error.message, true)
      : reconciler.stuck(due, `${storedError(error).replace(/\.$/, '')}. WHOOSH tries again.`, false);
  return runDue<Due>(deps, {
    failure: 'pull request not reconciled',
    concurrentMax: CONCURRENT_MAX,
    keyOf: ({ taskId }) => taskId,
    due: (now, limit) => reconciler.due(now, limit),
    run: async (due) => reconciler.reconciled(due, await reconciler.reconcile(due)),
    async failed(due, error, retryAt) {
      if (isLasting(error, due)) await report(due, error);
      await reconciler.failed(due, storedError(error), retryAt(due.failures));
    },
    async delayed(due, error) {
      // An outage has its own report, and does not make an open pull request stuck.
      if (due.pullRequest === null && deps.clock.now() - due.dueAt >= OUTAGE_UNTIL_REPORT_MS)
        await report(due, error);
    },
  });
}
