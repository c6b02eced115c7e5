import { type Bus, type HandlerOf } from '@whoosh/bus';
import { agents, CallError, seatIdOf, type tasks } from '@whoosh/contracts';
import { changeWaits, type ChangeWaitsDeps } from './change-waits.ts';
import { cleanReason, holdsSeat, isWorkedOn } from './domain/wait.ts';

const REFUSED = 'Only an agent that holds a seat in a council or team reports its own wait.';

export function reportWait(
  deps: ChangeWaitsDeps & { readonly bus: Bus },
): HandlerOf<typeof tasks.reportWait> {
  return async ({ agent_id: agentId, wait }, { principal }) => {
    const seatId = seatIdOf(principal ?? {});
    if (principal?.kind !== 'agent' || principal.id !== agentId || seatId === undefined)
      throw new CallError('permission_denied', REFUSED);
    const seat = await deps.bus.call(agents.getSeat, { id: seatId });
    const { task_id: taskId, generation, round, role } = seat;
    if (taskId === null || !holdsSeat(principal, seat)) throw new CallError('permission_denied', REFUSED);
    await changeWaits(deps, taskId, (before, task) => {
      const others = before.filter((one) => one.seatId !== seatId);
      if (wait === null || !isWorkedOn(task, seat)) return others;
      const reported = {
        reason: cleanReason(wait.reason),
        since: Date.parse(wait.since),
        until: wait.until === null ? null : Date.parse(wait.until),
        reportedAt: deps.clock.now(),
      };
      return [...others, { ...reported, seatId, generation, taskId, attempt: task.attempt, round, role }];
    });
    return {};
  };
}
