import { type HandlerOf } from '@whoosh/bus';
import { CallError, councils, type tasks as contract, teams } from '@whoosh/contracts';
import { namedReason } from '../../tasks/domain/stop.ts';
import { type Shared } from '../../tasks/shared.ts';
import * as taskStore from '../../tasks/store.ts';

/** Ends the council or the team of a task. Its event then changes the state of the task. */
export function cancelTask({ bus, db }: Shared): HandlerOf<typeof contract.cancelTask> {
  return async ({ id, reason: given }, { principal }) => {
    const task = await taskStore.get(db, id);
    const { assignedTeamId: teamId, councilId } = task;
    const person = principal?.id ?? 'somebody';
    if (teamId !== null) {
      const reason = namedReason(given, person, 'team');
      await bus.call(teams.setTeamStatus, { id: teamId, status: 'cancelled', reason }, { principal });
    } else if (councilId !== null) {
      const reason = namedReason(given, person, 'council');
      await bus.call(councils.cancelCouncil, { id: councilId, reason }, { principal });
    } else {
      throw new CallError('failed_precondition', `Task ${id} has no council and no team to stop.`);
    }
    return taskStore.taskView(task);
  };
}
