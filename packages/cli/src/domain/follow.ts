import type { history, tasks } from '@whoosh/contracts';
import { type End } from './end.ts';
import { deliveredText, failureText, notStartedText } from './task-state.ts';

type Task = Pick<
  tasks.TaskView,
  'status' | 'kind' | 'goal' | 'url' | 'pull_request' | 'result' | 'stuck' | 'not_started'
>;
type Entry = Pick<history.HistoryEntry, 'entity' | 'to' | 'reason'>;

/** Whether there is nothing more to follow: a person must act, or the work has ended. A brief is judged here only while it has no stage. */
export function endOf(task: Task, newestFirst: readonly Entry[]): End | undefined {
  const { status, kind, url, pull_request: pull, result } = task;
  if (task.stuck) return { isSuccess: false, text: `The work is stuck. ${task.stuck}` };
  const refusal = notStartedText(task) ?? failureText(task);
  if (refusal !== undefined) return { isSuccess: false, text: refusal };
  if (status === 'completed') {
    const delivered = deliveredText(task);
    if (delivered !== undefined) return { isSuccess: true, text: `${delivered}: ${url ?? 'see the issue'}` };
    if (kind !== 'brief') return { isSuccess: true, text: 'The task is completed.' };
    if (pull?.state === 'merged')
      return { isSuccess: true, text: `The plan is merged. Its issue shows the steps: ${url ?? ''}` };
    if (pull) return { isSuccess: true, text: `The council's plan waits for your review: ${pull.url}` };
    // The monitor opens the pull request a moment after the end of the council, and only for a coding agent.
    const read = `Read it with \`whoosh councils read ${url ?? 'ISSUE'}\`.`;
    const next = 'If a coding agent is configured, a pull request with the plan follows.';
    return { isSuccess: true, text: `The council's plan is ready. ${read} ${next}` };
  }
  if (status === 'cancelled') {
    const hasFailed = task.goal !== undefined && task.goal !== 'change' && result?.outcome === 'failed';
    return {
      isSuccess: false,
      text: hasFailed ? `The work failed: ${result.reason ?? ''}` : 'The work was stopped.',
    };
  }
  const owner = newestFirst.find(({ entity }) => entity === 'team' || entity === 'council');
  if (owner?.to === 'failed')
    return { isSuccess: false, text: `The ${owner.entity} failed: ${owner.reason}` };
  // The monitor completes the task in a moment.
  if (status !== 'in_review' || deliveredText(task) !== undefined) return undefined;
  if (pull?.state === 'open')
    return { isSuccess: true, text: `The pull request waits for your review: ${pull.url}` };
  if (pull?.state === 'closed')
    return { isSuccess: false, text: `The pull request was closed without a merge: ${pull.url}` };
  if (pull?.draft_reason !== undefined && result?.outcome !== 'question')
    return {
      isSuccess: false,
      text: `The pull request stays a draft, because ${pull.draft_reason}: ${pull.url}`,
    };
  // After an answer without a change, a draft becomes ready again.
  if (pull?.state === 'draft' && result?.outcome !== 'question') return undefined;
  if (result?.outcome !== 'question' && result?.outcome !== 'no_change') return undefined;
  return {
    isSuccess: true,
    text: `The agent waits for your answer on ${url ?? 'the issue'}: ${result.reason ?? ''}`,
  };
}
