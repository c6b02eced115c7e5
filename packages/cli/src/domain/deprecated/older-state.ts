import type { tasks } from '@whoosh/contracts';

type Task = Pick<tasks.TaskView, 'state' | 'status' | 'pull_request' | 'result' | 'stuck' | 'not_started'>;

/** The state that the monitor has stored. A WHOOSH before release 36e944f0 sends none, and gets the nearest one. */
export function stateOfTask({ state, status, pull_request: pull, result, ...task }: Task): tasks.TaskState {
  if (state !== undefined) return state;
  if (task.stuck) return 'needs_you';
  if (status === 'completed') return pull?.state === 'open' ? 'in_review' : 'done';
  if (status === 'cancelled') return result?.outcome === 'failed' ? 'failed' : 'stopped';
  if (task.not_started) return 'needs_you';
  if (status !== 'in_review') return status === 'waiting' ? 'waiting' : 'working';
  if (pull?.state === 'closed') return 'stopped';
  if (result?.outcome === 'failed') return 'failed';
  if (result?.outcome === 'question' || pull?.draft_reason !== undefined) return 'needs_you';
  if (pull != null) return 'in_review';
  return result?.outcome === 'no_change' && result.is_answer !== true ? 'needs_you' : 'working';
}
