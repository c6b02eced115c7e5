import { type Bus, type CallContext } from '@whoosh/bus';
import { CallError, councils, type RequestOf, type tasks as contract, teams } from '@whoosh/contracts';
import { type DB } from '@whoosh/db';
import { type Kysely } from 'kysely';
import { namedReason } from '../../tasks/domain/stop.ts';
import { taskView, type TaskStore } from '../../tasks/store.ts';

interface Dependencies {
  readonly bus: Bus;
  readonly db: Kysely<DB>;
  readonly tasks: TaskStore;
}

/** Ends the council or the team of a task. Its event then changes the state of the task. */
export function cancelTask({ bus, db, tasks }: Dependencies) {
  return async (
    { id, reason: given }: RequestOf<typeof contract.cancelTask>,
    { principal }: CallContext,
  ): Promise<contract.TaskView> => {
    const task = await tasks.get(db, id);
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
    return taskView(task);
  };
}
