/** Decides what follows a round of a team: another round, or a person who reviews the result. */
import { tasks } from '@whoosh/contracts';
import { type TeamRole } from './match.ts';
import { type Round } from './team.ts';

/** After so many blocking reviews without new feedback, a person decides about the open findings. */
export const BLOCKING_REVIEWS_MAX = 3;
/** In teams of earlier releases: all reviews between two pieces of feedback. */
export const REVIEW_ROUNDS_MAX = 2;
/** Then agents work only after the label is set again. */
export const ROUNDS_PER_ATTEMPT_MAX = 30;

/** The part of a task that the rounds depend on. */
export interface TaskProgress {
  readonly result: tasks.RoundResult | null;
  /** The number of the newest feedback; 0 when there is none. */
  readonly feedback: number;
  /** The newest round whose commit can be reviewed before its result. */
  readonly candidateRound?: number;
  /** Its pull request is closed, and counts against the executor. */
  readonly isRejected?: true;
}

export type Next =
  | { readonly kind: 'round'; readonly round: Round }
  /** `feedback`: the newest one that causes no further round. */
  | { readonly kind: 'person'; readonly reason: string; readonly feedback: number };

export const FIRST_ROUND: Round = {
  number: 1,
  role: 'executor',
  reason: 'the team was composed',
  reviews: 0,
  feedback: 0,
  hasResult: false,
};

/** @param noReviewer undefined for a team of an earlier release */
export function firstRound(roles: readonly TeamRole[], noReviewer: string | null | undefined): Round {
  if (noReviewer === undefined) return FIRST_ROUND;
  const role = roles.includes('executor') ? 'executor' : 'reviewer';
  return { ...FIRST_ROUND, role, review: { noReviewer, newest: 'none', head: null } };
}

/** What the result of a round changes about the review. */
export function withResult(
  round: Round,
  { outcome, head, declines_finding: declines }: tasks.RoundResult,
): Round {
  const { review } = round;
  if (review === undefined) return round;
  if (outcome === 'approved' || outcome === 'changes_requested') {
    const reviews = round.reviews + (outcome === 'changes_requested' ? 1 : 0);
    const isDisputed = outcome === 'changes_requested' && round.reviews > 0 && head === review.head;
    const verdict = { noReviewer: review.noReviewer, newest: 'reviewed', head: head ?? null } as const;
    return { ...round, reviews, review: { ...verdict, ...(isDisputed && { isDisputed }) } };
  }
  // The monitor of an earlier release names no commit.
  const isNew = outcome === 'done' && (head === undefined || head !== review.head);
  return isNew || declines === true ? { ...round, review: { ...review, newest: 'unreviewed' } } : round;
}

/**
 * What follows when the agent of this round has submitted its result. New feedback has priority over a review by an agent.
 *
 * @param round after `withResult`
 */
export function afterResult(
  round: Round,
  result: tasks.RoundResult,
  { feedback, roles }: { feedback: number; roles: readonly TeamRole[] },
): Next {
  // A reviewer reads feedback, but only an executor acts on it.
  const read = round.role === 'executor' ? Math.max(round.feedback, result.feedback) : round.feedback;
  const known: Round = { ...round, feedback: read };
  if (!roles.includes('executor')) return { kind: 'person', reason: reasonForPerson(result), feedback };
  if (feedback > read) return afterFeedback(known, feedback);
  const hasReviewer = roles.includes('reviewer');
  return known.review === undefined
    ? byEarlierRules(known, result, hasReviewer)
    : untilReviewed(known, result, hasReviewer && known.review.newest === 'unreviewed');
}

/** The rounds end on a review. Only a question or a failure goes to a person before, because the work is not finished then. */
function untilReviewed(round: Round, result: tasks.RoundResult, isReviewDue: boolean): Next {
  const { outcome } = result;
  const toPerson = (reason: string): Next => ({ kind: 'person', reason, feedback: round.feedback });
  if (outcome === 'changes_requested') {
    if (round.review?.isDisputed)
      return toPerson('the agent has changed nothing, and the reviewer still requests changes');
    return round.reviews < BLOCKING_REVIEWS_MAX
      ? nextRound(round, 'executor', 'the reviewer requested changes')
      : toPerson(`the reviewer still requests changes after ${BLOCKING_REVIEWS_MAX} reviews`);
  }
  if (outcome === 'failed' && round.role === 'reviewer')
    return toPerson(`the reviewer could not finish: ${result.reason ?? 'no reason was given'}`);
  if (isReviewDue && (outcome === 'done' || outcome === 'no_change'))
    // Also beyond the limit of rounds, so that the last commit has its review.
    return begin(round, 'reviewer', 'the executor has submitted its result');
  return toPerson(reasonForPerson(result));
}

function byEarlierRules(known: Round, result: tasks.RoundResult, hasReviewer: boolean): Next {
  if (result.outcome === 'changes_requested') {
    return nextRound(known, 'executor', 'the reviewer requested changes');
  }
  if (result.outcome === 'done' && hasReviewer && known.reviews < REVIEW_ROUNDS_MAX) {
    const reviewed: Round = { ...known, reviews: known.reviews + 1 };
    return nextRound(reviewed, 'reviewer', 'the executor has submitted its result');
  }
  return { kind: 'person', reason: reasonForPerson(result), feedback: known.feedback };
}

/** A person, failed checks or a merge conflict ask for a change. */
export function afterFeedback(round: Round, feedback: number): Next {
  return nextRound({ ...round, feedback, reviews: 0 }, 'executor', 'there is new feedback');
}

function nextRound(before: Round, role: TeamRole, reason: string): Next {
  if (before.number >= ROUNDS_PER_ATTEMPT_MAX) {
    return {
      kind: 'person',
      reason: `${reason}, but this attempt had its ${ROUNDS_PER_ATTEMPT_MAX} rounds. To go on with a new attempt, remove the label and set it again. ${tasks.NO_LABEL_PULL_HINT}`,
      feedback: before.feedback,
    };
  }
  return begin(before, role, reason);
}

function begin(before: Round, role: TeamRole, reason: string): Next {
  return { kind: 'round', round: { ...following(before, role), reason, hasResult: true } };
}

/** A reviewer that has started early goes on in the next round, if that is a review. Otherwise its number is skipped. */
export function following({ earlyReview: early, ...before }: Round, role: TeamRole): Round {
  const isTaken = early?.round === before.number + 1 && (role !== 'reviewer' || early.hasFailed === true);
  return { ...before, number: before.number + (isTaken ? 2 : 1), role };
}

export function hasEarlyReview({ number, earlyReview: early }: Round): boolean {
  return early?.round === number + 1 && early.hasFailed !== true;
}

function reasonForPerson({ outcome, reason }: tasks.RoundResult): string {
  const why = reason === null ? '' : `: ${reason}`;
  switch (outcome) {
    case 'done':
      return 'the work is done';
    case 'approved':
      return 'the reviewer approved the work';
    case 'question':
      return `the agent asks a question${why}`;
    case 'no_change':
      return `the agent changed nothing${why}`;
    case 'failed':
      return `the agent could not finish${why}`;
    case 'changes_requested':
      return 'the reviewer requested changes';
  }
}
