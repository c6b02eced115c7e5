import { workRules } from '../work-kinds.ts';
import type { StateReason, TaskView } from '../tasks.ts';

/** A monitor of an earlier release sends a state without its reason. Returns the reason only where it decides whether a person is needed. */
export function guessStateReason(task: TaskView): StateReason | undefined {
  const { state, brief, result, pull_request: pull } = task;
  const { needsCouncil } = workRules(task);
  if (task.stuck) return 'stuck';
  if (state === 'failed') return needsCouncil ? 'council_failed' : 'round_failed';
  if (brief?.stage === 'done' || brief?.stage === 'cancelled') return 'completed';
  if (brief !== undefined) return brief.stage === 'plan_in_review' ? 'plan' : undefined;
  if (state === 'waiting' && task.status === 'waiting') return 'no_agent';
  if (state !== 'needs_you' && state !== 'in_review') return undefined;
  if (task.not_started) return 'not_started';
  if (result?.outcome === 'question') return 'question';
  if (pull?.draft_reason !== undefined) return 'held_draft';
  if (pull?.state === 'open') return needsCouncil ? 'plan' : 'pull_request';
  if (state === 'in_review') return undefined;
  return result?.has_plan === true ? 'task_plan' : 'no_change';
}
