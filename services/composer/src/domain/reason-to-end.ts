import { tasks } from '@whoosh/contracts';
import { workRules } from '@whoosh/contracts/work-kinds';
import { isEnded, type Team } from './team.ts';

export interface TeamEnd {
  readonly status: 'completed' | 'cancelled';
  readonly reason: string;
}

/**
 * Why a team must end because of its task. Undefined when it may continue.
 *
 * A task has one attempt at a time: the team of an earlier attempt ends before the next one is composed. A removed label ends a team
 * also while it works. It does not matter for a team that an administrator requested.
 */
export function reasonToEnd(
  team: Pick<Team, 'attempt' | 'status' | 'requestedBy'>,
  task: tasks.TaskView,
): TeamEnd | undefined {
  // An old event does not end the team of a later attempt.
  if (isEnded(team.status) || task.attempt < team.attempt) return undefined;
  if (task.removed_at !== null) return cancelled('the issue or its repository was deleted');
  const request = endOfRequest(task);
  if (task.attempt === team.attempt && request !== undefined) return request;
  // A merge also closes the issue. The two events can arrive in any order.
  const isMerged = task.pull_request?.state === 'merged' || task.issue_state === 'open';
  if (task.attempt === team.attempt && task.status === 'completed' && isMerged) {
    return { status: 'completed', reason: 'the pull request was merged' };
  }
  if (!tasks.isOpenForWork(task)) {
    // Monitor decides whether a closed issue completes the work.
    return {
      status: task.status === 'completed' ? 'completed' : 'cancelled',
      reason: 'the issue was closed',
    };
  }
  if (task.attempt > team.attempt) return cancelled(`attempt ${task.attempt} of the task has begun`);
  if (workRules(task).needsCouncil) return cancelled('the issue became a Design Brief');
  if (task.kind === 'work' || team.requestedBy !== null) return undefined;
  return cancelled(
    tasks.hasLabel(task.labels, tasks.WORK_LABEL)
      ? `no person with write access has set the label ${tasks.WORK_LABEL}`
      : `the label ${tasks.WORK_LABEL} was removed, or WHOOSH was unassigned. To start again, set the label`,
  );
}

/** The monitor ends work that opens no pull request, while its issue stays open. */
function endOfRequest(task: tasks.TaskView): TeamEnd | undefined {
  const { status, result, pull_request: pull } = task;
  const isAnswered = result?.is_answer === true && pull == null;
  if (status === 'completed' && isAnswered) return { status, reason: 'the question is answered' };
  if (workRules(task).opensPullRequest) return undefined;
  if (status === 'completed') return { status, reason: 'the request is fulfilled' };
  if (status !== 'cancelled') return undefined;
  return cancelled(result?.outcome === 'failed' ? 'the work failed' : 'the request has ended');
}

function cancelled(reason: string): TeamEnd {
  return { status: 'cancelled', reason };
}
