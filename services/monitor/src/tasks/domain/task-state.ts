/** The state of a task in a person's terms. `search.ts` has the same rule in SQL, and a test compares the two. */
import { type project, type tasks } from '@whoosh/contracts';
import { isBlocked } from './blockers.ts';
import { type Task } from './task.ts';

export const STAGE_STATES: Record<project.BriefStage, tasks.TaskState> = {
  planning: 'working',
  plan_in_review: 'in_review',
  building: 'working',
  verifying: 'working',
  done: 'done',
  needs_you: 'needs_you',
  cancelled: 'stopped',
};

export function taskState(task: Task): tasks.TaskState {
  const { status, kind, brief, work } = task;
  if (kind === 'brief' && status === 'waiting' && task.stuck === null) return 'failed';
  if (brief !== undefined) return STAGE_STATES[brief.stage];
  if (status === 'completed') return task.plan?.state === 'open' ? 'in_review' : 'done';
  if (status === 'cancelled') return work?.result?.outcome === 'failed' ? 'failed' : 'stopped';
  if (task.stuck !== null) return 'needs_you';
  if (kind === 'other') return task.notStarted === null || isBlocked(task) ? 'waiting' : 'needs_you';
  if (status === 'waiting') return task.team?.feedback === null ? 'failed' : 'waiting';
  if (status === 'in_review') return idleState(task);
  return task.queued !== undefined || task.providerWait !== null ? 'waiting' : 'working';
}

function idleState(task: Task): tasks.TaskState {
  const { result, pullRequest: pull } = task.work ?? {};
  if (pull?.state === 'closed') return 'stopped';
  if (result?.outcome === 'failed' || hasLostRound(task)) return 'failed';
  if (result?.outcome === 'question' || pull?.draft_reason !== undefined) return 'needs_you';
  return result?.outcome === 'no_change' && pull === null && result.is_answer !== true
    ? 'needs_you'
    : 'in_review';
}

/** Whether the last round has ended without a result. */
export function hasLostRound({ team, work }: Pick<Task, 'team' | 'work'>): boolean {
  return team?.isIdle === true && (work?.result?.round ?? 0) < team.round;
}
