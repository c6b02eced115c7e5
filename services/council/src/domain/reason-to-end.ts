import { tasks } from '@whoosh/contracts';
import { workRules } from '@whoosh/contracts/work-kinds';
import { type Council, isEnded } from './council.ts';

/** The plan number of the council that a brief needs now. */
export function wantedPlanNumber(task: tasks.TaskView): number {
  return task.plan_request?.plan_number ?? 1;
}

/**
 * Why a council must end because of its task. Undefined when it may continue.
 *
 * A task has one attempt at a time: a council of an earlier attempt ends before the next one forms. Monitor decides whether the task
 * is still a Design Brief. A removed label always ends it; an edited title only matters until the council is active.
 */
export function reasonToEnd(
  council: Pick<Council, 'attempt' | 'planNumber' | 'status'>,
  task: tasks.TaskView,
): string | undefined {
  // An old event does not end the council of a later attempt.
  if (isEnded(council.status) || task.attempt < council.attempt) return undefined;
  if (task.removed_at !== null) return 'the issue or its repository was deleted';
  if (task.issue_state === 'closed') return 'the issue was closed';
  if (task.attempt > council.attempt) return `attempt ${task.attempt} of the task has begun`;
  if (workRules(task).needsCouncil) {
    return wantedPlanNumber(task) > council.planNumber ? 'a newer council revises the plan' : undefined;
  }
  if (!tasks.hasLabel(task.labels, tasks.BRIEF_LABEL)) {
    return `the label ${tasks.BRIEF_LABEL} was removed. To start again, set it again`;
  }
  return tasks.isBriefTitle(task.title)
    ? `no person with write access has set the label ${tasks.BRIEF_LABEL}`
    : 'the title no longer contains "Design Brief"';
}
