/** Work that opens no pull request: an answer, or a review, a fix or a suggestion on a person's pull request. */
import { type tasks, upkeep, type work } from '@whoosh/contracts';
import { type TeamState } from './team-state.ts';
import { type Work } from './work.ts';

export interface RequestEnd {
  readonly status: 'completed' | 'cancelled';
  readonly reason: string;
}

type Outcome = Pick<work.RoundRecord, 'round' | 'outcome'>;

export function goalOf(work: Pick<Work, 'request'> | null): tasks.TaskGoal {
  return work?.request?.goal ?? 'change';
}

export function isScheduled(request: tasks.TaskRequest | undefined): boolean {
  const { source = upkeep.RED_BRANCH, review, update } = request?.upkeep ?? {};
  return source !== upkeep.RED_BRANCH && (review ?? update) === undefined;
}

/** A first review or a run of a schedule writes no comment until it has something to show, or a person takes part. */
export function isQuiet({
  work,
  requester,
}: {
  readonly work: Work | null;
  readonly requester?: unknown;
}): boolean {
  if (requester !== undefined || work === null) return false;
  if (work.request?.upkeep?.review !== undefined) return true;
  return isScheduled(work.request) && work.head === null && work.feedback === 0;
}

/** On any other issue, the label asks for a change or its plan. */
export function isTrial(request: tasks.TaskRequest | undefined): boolean {
  return (
    request?.goal === 'answer' &&
    request.gesture === 'label' &&
    (request.pull ?? request.asks_for) === undefined
  );
}

/** An order for a change counts too, once its agent has found that it is a question. */
export function opensNoPullRequest(
  work: Pick<Work, 'request' | 'result' | 'pullRequest' | 'head'> | null,
): boolean {
  if (goalOf(work) !== 'change') return true;
  return work?.result?.is_answer === true && work.pullRequest === null && work.head === null;
}

/**
 * Agents without the outcome `answer` report a question as `no_change`.
 *
 * @param order the text of the request, or the title of the issue
 */
export function isAnswer(
  {
    outcome,
    notices,
    is_answer: isClaimed,
  }: Pick<tasks.RoundResult, 'outcome' | 'is_answer'> & { readonly notices: readonly string[] },
  work: Pick<Work, 'request' | 'pullRequest'> | null,
  title: string,
): boolean {
  if (outcome !== 'no_change') return false;
  if (isClaimed === true || goalOf(work) === 'answer') return true;
  const order = work?.request?.comment?.body ?? title;
  // A notice can name a change that was held back.
  return (
    goalOf(work) === 'change' && work?.pullRequest == null && notices.length === 0 && /[?？؟]\s*$/.test(order)
  );
}

/** Returns undefined while an agent works, will work, or waits for the answer to its question or plan. */
export function endOfRequest(
  work: Pick<Work, 'request' | 'feedback' | 'result'>,
  team: TeamState,
  results: readonly Outcome[],
): RequestEnd | undefined {
  if (!team.isIdle || work.feedback > (team.feedback ?? Infinity)) return undefined;
  const last = results.at(-1);
  if (last !== undefined && last.round > team.round) return undefined;
  const outcome = last?.round === team.round ? last.outcome : 'failed';
  if (outcome === 'question' || (outcome === 'no_change' && work.result?.has_plan === true)) return undefined;
  const goal = goalOf(work);
  if (outcome === 'failed' && goal === 'change') return undefined;
  if (results.some((result) => result.outcome === 'done'))
    return { status: 'completed', reason: goal === 'fix' ? 'the fix is pushed' : 'the change is suggested' };
  if (outcome === 'failed') return { status: 'cancelled', reason: 'the work failed' };
  if (isScheduled(work.request)) return { status: 'completed', reason: 'nothing had to change' };
  if (isTrial(work.request)) return { status: 'completed', reason: 'the trial has ended' };
  if (work.result?.reproduction !== undefined) return { status: 'completed', reason: 'the report is tested' };
  if (goal === 'review') return { status: 'completed', reason: 'the pull request is reviewed' };
  return {
    status: 'completed',
    reason: work.result?.is_answer ? 'the question is answered' : 'nothing was pushed',
  };
}

export interface PushFacts {
  readonly branch: string;
  readonly defaultBranch: string;
  /** Undefined when the pull request or its branch does not exist. */
  readonly pull: { readonly state: 'open' | 'closed'; readonly headBranch: string | null } | undefined;
  readonly isProtected: boolean;
}

/** Why WHOOSH does not push to the branch of a person's pull request, also where Gitea would allow it. */
export function pushRefusal({ branch, defaultBranch, pull, isProtected }: PushFacts): string | undefined {
  if (pull?.state !== 'open' || pull.headBranch !== branch)
    return `The branch ${branch} has no open pull request any more.`;
  if (branch === defaultBranch) return `WHOOSH never pushes to the default branch ${branch}.`;
  return isProtected ? `WHOOSH never pushes to the protected branch ${branch}.` : undefined;
}
