import { reconcileKickoff } from './reconcile-kickoff.ts';
import { type KickoffDeps } from './open-kickoff.ts';
import { reconcileDue, type ReconcileDueDeps } from '../shared/reconcile-due.ts';

/** One round over the councils whose pull request or whose steps must be reconciled with Gitea. */
export function reconcileKickoffs(deps: KickoffDeps & ReconcileDueDeps): Promise<void> {
  const { db, kickoffs } = deps;
  return reconcileDue(deps, {
    due: (now, limit) => kickoffs.due(db, now, limit),
    reconcile: (due) => reconcileKickoff(deps, due),
    reconciled: (due, nextAt) => kickoffs.reconciled(db, due, nextAt),
    failed: ({ councilId }, reason, retryAt) => kickoffs.reconcileFailed(db, councilId, reason, retryAt),
  });
}
