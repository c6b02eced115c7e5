import { type Bus } from '@whoosh/bus';
import {
  agents,
  CallError,
  environments,
  type Principal,
  repositories,
  seatIdOf,
  tasks,
} from '@whoosh/contracts';
import { refusalOf } from '../domain/agent-rights.ts';

/**
 * Reads the seat of an agent, and the task that it works on. Throws when it may no longer act. Nothing is cached: after a cancel, the next request of
 * the agent must fail.
 */
export async function readAgentWork(
  bus: Bus,
  principal: Principal,
  requestId: string,
): Promise<{ readonly task: tasks.TaskView; readonly seat: agents.AgentSeat }> {
  const seatId = seatIdOf(principal);
  if (seatId === undefined) {
    throw new CallError(
      'permission_denied',
      'This token belongs to no task. WHOOSH gives one to each agent.',
    );
  }
  const options = { principal, requestId };
  const seat = await bus.call(agents.getSeat, { id: seatId }, options);
  const { task_id: id } = seat;
  if (id === null) throw new CallError('permission_denied', 'This agent belongs to a pool and has no task.');
  const task = await bus.call(tasks.getTask, { id }, options);
  const refusal = refusalOf(principal, seat, task);
  if (refusal) throw new CallError(refusal.code, refusal.reason);
  return { task, seat };
}

/** As {@link readAgentWork}, for the agent host of a run without a coding agent. */
export async function readRunWork(
  bus: Bus,
  principal: Principal,
  requestId: string,
): Promise<{
  readonly repository: string;
  readonly repositoryId: string;
  readonly taskId: string | null;
  readonly isUntrusted: boolean;
}> {
  const options = { principal, requestId };
  const seatId = seatIdOf(principal);
  const seat = seatId === undefined ? undefined : await bus.call(agents.getSeat, { id: seatId }, options);
  const isHost = seat?.owner_kind === 'run' && !seat.has_ended && seat.generation === principal.generation;
  const run = isHost ? await bus.call(environments.getRun, { id: seat.owner_id }, options) : undefined;
  if (run === undefined || run.ended_at !== null)
    throw new CallError('permission_denied', 'The work of this agent has ended.');
  const { repository_id: repositoryId, task_id: taskId } = run;
  const { full_name: repository } = await bus.call(repositories.getRepository, { id: repositoryId }, options);
  return { repository, repositoryId, taskId, isUntrusted: run.is_untrusted === true };
}
