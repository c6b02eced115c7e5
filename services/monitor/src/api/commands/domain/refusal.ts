import { workRules } from '@whoosh/contracts/work-kinds';
import { taskState } from '../../../tasks/domain/task-state.ts';
import { type Task } from '../../../tasks/domain/task.ts';

/** Why the state of a task allows no `plan`, `go`, `reproduce` or `brief`. Undefined when it does. */
export function whyNoCommand(task: Task): string | undefined {
  const { work, step, repositoryId, issueState } = task;
  if (repositoryId === null || work?.request?.pull !== undefined) return 'This task is no issue in Gitea.';
  if (issueState === 'closed') return 'Its issue is closed. Reopen it in Gitea first.';
  if (workRules(task).leadsProject || step !== undefined)
    return 'It belongs to a project, which has a plan of its own.';
  const state = taskState(task);
  if (state === 'done' || state === 'stopped' || work === null || work.result?.has_plan === true)
    return undefined;
  if (work.pullRequest !== null)
    return `It has pull request #${work.pullRequest.number}. Write to its agent, or stop the work first.`;
  return state === 'failed' || state === 'needs_you' ? undefined : 'Its work still runs. Stop it first.';
}
