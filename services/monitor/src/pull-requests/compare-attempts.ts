import { compareAttempt, type CompareDeps } from './compare-attempt.ts';
import { compareDue, type CompareDueDeps } from '../shared/compare-due.ts';

/** One round over the attempts whose pull request must be created, updated or read. */
export function compareAttempts(deps: CompareDeps & CompareDueDeps): Promise<void> {
  const { db, work } = deps;
  return compareDue(deps, {
    due: (now, limit) => work.due(db, now, limit),
    compare: (due) => compareAttempt(deps, due),
    compared: (due, nextAt) => work.compared(db, due, nextAt),
    failed: (due, reason, retryAt) => work.compareFailed(db, due, reason, retryAt),
  });
}
