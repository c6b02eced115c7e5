import { reconcileAttempt, type ReconcileDeps } from './reconcile-attempt.ts';
import { reconcileDue, type ReconcileDueDeps } from '../shared/reconcile-due.ts';

/** One round over the attempts whose pull request must be created, updated or read. */
export function reconcileAttempts(deps: ReconcileDeps & ReconcileDueDeps): Promise<void> {
  const { db, work } = deps;
  return reconcileDue(deps, {
    due: (now, limit) => work.due(db, now, limit),
    reconcile: (due) => reconcileAttempt(deps, due),
    reconciled: (due, nextAt) => work.reconciled(db, due, nextAt),
    failed: (due, reason, retryAt) => work.reconcileFailed(db, due, reason, retryAt),
  });
}
