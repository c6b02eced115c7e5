import { compareKickoff } from './compare-kickoff.ts';
import { type KickoffDeps } from './open-kickoff.ts';
import { compareDue, type CompareDueDeps } from '../shared/compare-due.ts';

/** One round over the councils whose pull request or whose steps must be compared with Gitea. */
export function compareKickoffs(deps: KickoffDeps & CompareDueDeps): Promise<void> {
  const { db, kickoffs } = deps;
  return compareDue(deps, {
    due: (now, limit) => kickoffs.due(db, now, limit),
    compare: (due) => compareKickoff(deps, due),
    compared: (due, nextAt) => kickoffs.compared(db, due, nextAt),
    failed: ({ councilId }, reason, retryAt) => kickoffs.compareFailed(db, councilId, reason, retryAt),
  });
}
