import type { history, tasks } from '@whoosh/contracts';
import { workRules } from '@whoosh/contracts/work-kinds';
import { stateOfTask } from './deprecated/older-state.ts';
import { type End } from './end.ts';
import { deliveredText, failureText, notStartedText } from './task-state.ts';

type Task = Pick<
  tasks.TaskView,
  | 'state'
  | 'status'
  | 'is_blocked'
  | 'kind'
  | 'goal'
  | 'url'
  | 'pull_request'
  | 'result'
  | 'stuck'
  | 'not_started'
>;
type Entry = Pick<history.HistoryEntry, 'entity' | 'to' | 'reason'>;

/** Whether there is nothing more to follow: a person must act, or the work has ended. A brief is judged here only while it has no stage. */
export function endOf(
  task: Task,
  newestFirst: readonly Entry[],
  failure = 'The work failed.',
): End | undefined {
  const { url, pull_request: pull, result } = task;
  const owner = newestFirst.find(({ entity }) => entity === 'team' || entity === 'council');
  const ofOwner = owner?.to === 'failed' ? `The ${owner.entity} failed: ${owner.reason}` : undefined;
  const refusal = notStartedText(task);
  switch (stateOfTask(task)) {
    case 'working':
      return undefined;
    case 'waiting': {
      const text = refusal ?? (task.state === undefined ? ofOwner : undefined);
      return text === undefined ? undefined : failed(text);
    }
    case 'needs_you':
      if (task.stuck) return failed(`The work is stuck. ${task.stuck}`);
      if (refusal !== undefined) return failed(refusal);
      if (result?.has_plan === true || result?.reproduction !== undefined) return succeeded(doneText(task));
      return pull?.draft_reason !== undefined && result?.outcome !== 'question'
        ? failed(`The pull request stays a draft, because ${pull.draft_reason}: ${pull.url}`)
        : succeeded(`The agent waits for your answer on ${url ?? 'the issue'}: ${result?.reason ?? ''}`);
    case 'in_review':
      // A draft becomes ready by itself.
      if (pull?.state !== 'open') return undefined;
      return succeeded(
        `${workRules(task).needsCouncil ? "The council's plan" : 'The pull request'} waits for your review: ${pull.url}`,
      );
    case 'failed':
      return failed(ofOwner ?? failureText(task) ?? failure);
    case 'stopped':
      return failed(
        refusal ??
          (pull?.state === 'closed'
            ? `The pull request was closed without a merge: ${pull.url}`
            : 'The work was stopped.'),
      );
    case 'done':
      return succeeded(doneText(task));
  }
}

const succeeded = (text: string): End => ({ isSuccess: true, text });
const failed = (text: string): End => ({ isSuccess: false, text });

function doneText(task: Task): string {
  const { url, pull_request: pull } = task;
  const delivered = deliveredText(task);
  if (delivered !== undefined) return `${delivered}: ${url ?? 'see the issue'}`;
  if (!workRules(task).leadsProject) return 'The task is completed.';
  if (pull?.state === 'merged') return `The plan is merged. Its issue shows the steps: ${url ?? ''}`;
  // The monitor opens the pull request a moment after the end of the council, and only for a coding agent.
  const read = `Read it with \`whoosh councils read ${url ?? 'ISSUE'}\`.`;
  return `The council's plan is ready. ${read} If a coding agent is configured, a pull request with the plan follows.`;
}
