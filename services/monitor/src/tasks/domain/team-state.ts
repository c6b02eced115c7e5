/** Where the team of an attempt stands. The status of the task cannot tell this: `in_review` can still be that of the round before. */
import { type tasks, type teams } from '@whoosh/contracts';
import { isReview } from '@whoosh/contracts/work-kinds';

export interface TeamState {
  /** No agent works, and none starts without new feedback. */
  readonly isIdle: boolean;
  /** The current or last round. */
  readonly round: number;
  /** Whether that round is the reviewer's. */
  readonly isReviewRound: boolean;
  readonly hasReviewer: boolean;
  /** Why no reviewer judges the newest commit, as plain text. */
  readonly noReviewReason?: string | undefined;
  /** Feedback up to this number starts no further round. Null for a team that has ended: then none does. */
  readonly feedback: number | null;
  /** Why it is idle, as plain text. */
  readonly reason: string | null;
}

const ENDED: ReadonlySet<string> = new Set(['completed', 'failed', 'cancelled']);

export function teamStateOf({ status, round, members, review, reason }: teams.TeamView): TeamState {
  const hasEnded = ENDED.has(status);
  const isIdle = hasEnded || status === 'in_review';
  return {
    isIdle,
    round: round?.number ?? 0,
    isReviewRound: round?.role === 'reviewer',
    hasReviewer: members.some(({ role }) => role === 'reviewer'),
    ...(review?.reason != null && { noReviewReason: review.reason }),
    feedback: hasEnded ? null : (round?.feedback ?? 0),
    reason: isIdle ? reason : null,
  };
}

/**
 * A monitor of an earlier release stores only the status of the task, also while it runs beside this one. So that status decides when the
 * stored state is missing or contradicts it.
 *
 * @param stored read no later than the task, and the task before the results
 * @param results of the attempt, oldest first
 */
export function presentTeamState(
  stored: TeamState | undefined,
  { status }: Pick<tasks.TaskView, 'status'>,
  results: readonly { readonly round: number; readonly outcome: string }[],
): TeamState {
  const isIdle = status === 'in_review' || status === 'completed';
  if (stored !== undefined && stored.isIdle === (isIdle || status === 'waiting')) return stored;
  const round = Math.max(stored?.round ?? 0, results.at(-1)?.round ?? 0);
  const hasReview = results.some(isReview);
  return {
    isIdle,
    round,
    isReviewRound: stored?.round === round && stored.isReviewRound,
    // While the team works, a reviewer may still follow.
    hasReviewer: stored?.hasReviewer ?? (hasReview || !isIdle),
    feedback: 0,
    reason: null,
  };
}
