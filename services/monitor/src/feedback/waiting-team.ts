import { type Bus } from '@whoosh/bus';
import { teams } from '@whoosh/contracts';
import { type Task } from '../tasks/domain/task.ts';

/** A task has the status `waiting` both while its team waits for an agent and after its team has failed. Undefined for other tasks. */
export async function statusOfWaitingTeam(
  bus: Bus,
  { status, assignedTeamId: id }: Pick<Task, 'status' | 'assignedTeamId'>,
): Promise<teams.TeamView['status'] | undefined> {
  return status === 'waiting' && id !== null ? (await bus.call(teams.getTeam, { id })).status : undefined;
}
