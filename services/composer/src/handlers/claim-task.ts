import { type Bus, type HandlerOf } from '@whoosh/bus';
import { CallError, tasks, type teams } from '@whoosh/contracts';
import { type claimSeat } from './claim-seat.ts';

interface Dependencies {
  readonly bus: Pick<Bus, 'call'>;
  readonly claim: ReturnType<typeof claimSeat>;
}

const WITHOUT_TEAM: Readonly<Record<tasks.TaskView['kind'], string>> = {
  work: 'The composer has chosen none yet.',
  brief: 'It is a Design Brief, so a council works on it.',
  other: 'It needs the label bzzz-task.',
};

/** An agent takes a task: it claims the seat of the executor in its team. */
export function claimTask({ bus, claim }: Dependencies): HandlerOf<typeof teams.claimTask> {
  return async ({ repository_id, number, agent_id: named }, context) => {
    const { items } = await bus.call(tasks.listTasks, { repository_id, number, limit: 1 });
    const [task] = items;
    if (task === undefined) throw new CallError('not_found', `This project has no task #${number}.`);
    if (task.assigned_team_id === null) {
      const reason = task.not_started ?? WITHOUT_TEAM[task.kind];
      throw new CallError('failed_precondition', `Task #${number} has no team. ${reason}`);
    }
    const agentId = named ?? context.principal?.id ?? '';
    return await claim({ id: task.assigned_team_id, agent_id: agentId, role: 'executor' }, context);
  };
}
