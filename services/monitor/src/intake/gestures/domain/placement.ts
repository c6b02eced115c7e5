/** Decides whether a wish starts an attempt, belongs to the present one, or waits for its end. */
import { type tasks } from '@whoosh/contracts';
import { type Instant } from '@whoosh/stdx';
import { goalOf } from '../../../tasks/domain/request.ts';
import { type Task } from '../../../tasks/domain/task.ts';
import { type GestureKind } from './gesture.ts';
import { type Wish } from './wish.ts';

/** An assignment or a label this close to a mention only underlines it. */
const SAME_WISH_MS = 60_000;

/**
 * `resting`: no agent goes on until a person acts. `stopped`: the attempt was cancelled. `failed`: its team has ended without a result.
 */
export type Phase = 'running' | 'resting' | 'completed' | 'stopped' | 'failed';

export interface Attempt {
  readonly goal: tasks.TaskGoal;
  readonly gesture: GestureKind;
  /** The timeline entry of its gesture. The time is undefined when somebody has deleted the gesture. */
  readonly entry: number;
  readonly at: Instant | undefined;
  readonly phase: Phase;
  readonly hasPullRequest: boolean;
  /** People can see the review a moment before its attempt ends. */
  readonly hasReviewed: boolean;
}

/** What lies between an attempt and a wish. */
export interface Relation {
  /** The agents of the attempt have got the mention as feedback. */
  readonly isFeedback: boolean;
  /** The gesture was made while the attempt ran. */
  readonly isFromItsTime: boolean;
  /** Since the attempt began, somebody has taken back a gesture of this kind. */
  readonly isRepeated: boolean;
  readonly hasPushBetween: boolean;
}

export type Placement = 'start' | 'join' | 'wait';

export function phaseOf({ status, work }: Pick<Task, 'status' | 'work'>, hasTeamFailed: boolean): Phase {
  if (status === 'completed') return 'completed';
  if (status === 'cancelled') return 'stopped';
  if (hasTeamFailed) return 'failed';
  if (work?.pullRequest?.state === 'closed') return 'resting';
  const outcome = status === 'in_review' ? work?.result?.outcome : undefined;
  if (outcome === 'failed') return 'resting';
  // The monitor ends the work for other goals itself, once Gitea shows their result.
  if (goalOf(work) !== 'change') return outcome === 'question' ? 'resting' : 'running';
  const isOpen = outcome === 'no_change' && work?.pullRequest === null && work.result?.is_answer !== true;
  return isOpen ? 'resting' : 'running';
}

/** Whether the reconciliation of the attempt reads mentions, and answers those that it refuses. */
export function takesFeedback(attempt: Attempt | undefined): boolean {
  return (attempt?.phase === 'running' || attempt?.phase === 'resting') && attempt.goal !== 'review';
}

/** Oldest first, but of gestures that make one attempt, the one that should start it comes first. */
export function inOrder<Each extends Wish>(wishes: readonly Each[]): Each[] {
  const leaderOf = (wish: Wish): Wish | undefined => {
    // Only the assignment can be taken back. On a pull request, only the mention says what to do.
    if (wish.goal === 'change') return wishes.find(({ kind }) => kind === 'assignment');
    if (hasWords(wish)) return undefined;
    return wishes.find((other) => hasWords(other) && isSameWish(wish, { ...other, gesture: other.kind }));
  };
  const rank = (wish: Wish): number => {
    const leader = leaderOf(wish) ?? wish;
    return leader.entry > wish.entry ? leader.entry + 0.5 : wish.entry;
  };
  return wishes.toSorted((a, b) => rank(a) - rank(b));
}

export function placeWish(wish: Wish, attempt: Attempt | undefined, relation: Relation): Placement {
  if (attempt === undefined) return 'start';
  // Earlier comments belong to the instructions of an attempt.
  if (wish.entry < attempt.entry && attempt.goal === 'change') return 'join';
  return hasWords(wish) ? placeMention(wish, attempt, relation) : placeSignal(wish, attempt, relation);
}

function hasWords({ kind, intent, goal }: Wish): boolean {
  return kind === 'mention' && !(intent === 'bare' && goal === 'review');
}

function isSameWish(wish: Wish, other: Pick<Attempt, 'goal' | 'gesture' | 'at'>): boolean {
  if (wish.goal === other.goal) return true;
  // The label of an issue always asks for a pull request.
  const isVague = wish.kind === 'assignment' || (wish.kind === 'label' && wish.goal === 'review');
  return isVague && other.gesture === 'mention' && Math.abs(wish.at - (other.at ?? 0)) <= SAME_WISH_MS;
}

/** Places a gesture without words of its own. */
function placeSignal(wish: Wish, attempt: Attempt, { isRepeated, hasPushBetween }: Relation): Placement {
  const isSame = isSameWish(wish, attempt) && !hasPushBetween;
  if (isSame && wish.entry < attempt.entry) return 'join';
  if (attempt.phase !== 'running') return 'start';
  const isRestart = wish.kind === attempt.gesture || (wish.kind === 'label' && attempt.goal === 'change');
  if (isRepeated && isRestart) return 'start';
  return isSame && !attempt.hasReviewed ? 'join' : 'wait';
}

function placeMention(wish: Wish, attempt: Attempt, { isFeedback, isFromItsTime }: Relation): Placement {
  const { goal, phase } = attempt;
  const isAbout =
    wish.goal === goal || wish.goal === 'answer' || wish.intent === 'unsure' || wish.intent === 'bare';
  const fits = goal !== 'review' && isAbout && wish.entry > attempt.entry;
  if (fits && isFeedback && phase !== 'failed') return 'join';
  switch (phase) {
    case 'completed':
      return 'start';
    case 'stopped':
    case 'failed':
      // What people said to an agent must not start it again.
      return fits && isFromItsTime ? 'join' : 'start';
    default:
      if (attempt.hasPullRequest) return 'join';
      // The attempt can still end before its agent gets the mention.
      return phase === 'resting' && !fits ? 'start' : 'wait';
  }
}
