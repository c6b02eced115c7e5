import { type teams } from '@whoosh/contracts';
import { isEnded, type Team } from './team.ts';

/** Whether a review will come, and why not. Undefined while the team waits, and for a team of an earlier release. */
export function teamReview({ round, status, reason }: Team): teams.TeamReview | undefined {
  if (round?.review === undefined) return undefined;
  const { noReviewer, newest } = round.review;
  if (noReviewer !== null) return { state: 'none', reason: noReviewer };
  if (status === 'in_review' || isEnded(status))
    return { state: 'finished', reason: newest === 'reviewed' ? null : reason };
  return { state: round.role === 'reviewer' ? 'running' : 'planned', reason: null };
}
