/**
 * Decides whether an agent may still work on its task. Its token is valid for an hour after its work was cancelled, so the gateway
 * compares each request with the present seat and task.
 */
import { type agents, type ErrorCode, type Principal, type tasks } from '@whoosh/contracts';
import { workRules } from '@whoosh/contracts/work-kinds';

export interface Refusal {
  readonly code: Extract<ErrorCode, 'permission_denied' | 'unavailable'>;
  readonly reason: string;
}

const ENDED_TASKS: ReadonlySet<string> = new Set<tasks.TaskView['status']>(['completed', 'cancelled']);

/** Returns why the agent may not act, or undefined when it may. */
export function refusalOf(
  principal: Pick<Principal, 'generation'>,
  seat: agents.AgentSeat,
  task: tasks.TaskView,
): Refusal | undefined {
  const isPlanning = isOfFurtherCouncil(seat, task);
  if (ENDED_TASKS.has(task.status) && !isPlanning) return denied('The task has ended.');
  if (seat.has_ended) return denied('The work of this agent has ended.');
  if (seat.generation !== principal.generation) return denied('Another agent has replaced this one.');
  if (isPlanning) return undefined;
  const owner = seat.owner_kind === 'team' ? task.assigned_team_id : task.council_id;
  if (owner === null) {
    // The monitor stores the team a moment after the composer has composed it.
    return { code: 'unavailable', reason: 'The task has no agents yet. Try again in a few seconds.' };
  }
  return owner === seat.owner_id ? undefined : denied('Other agents work on this task now.');
}

/** The status and the council of a task follow only its first council, so the seat decides when a further one has ended. */
function isOfFurtherCouncil(seat: agents.AgentSeat, task: tasks.TaskView): boolean {
  const isOpen = workRules(task).needsCouncil && task.issue_state === 'open' && task.removed_at === null;
  const isFurther = seat.owner_kind === 'council' && seat.owner_id !== task.council_id;
  return isFurther && isOpen && task.plan_request !== undefined && task.status !== 'cancelled';
}

function denied(reason: string): Refusal {
  return { code: 'permission_denied', reason };
}
