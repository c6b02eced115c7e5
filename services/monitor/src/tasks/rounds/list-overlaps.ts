import { type HandlerOf } from '@whoosh/bus';
import { agents, CallError, claimedWork, seatIdOf } from '@whoosh/contracts';
import { type Service } from '../../base/service.ts';
import { holdsSeat } from '../provider-waits/domain/wait.ts';
import { overlapsOf, sharesFiles } from './domain/overlaps.ts';
import * as roundStore from './store.ts';

/** The seat and the tasks decide which agents are compared. The repository that a StatusClaim names has no effect here. */
export function listOverlaps({ bus, db }: Service): HandlerOf<typeof claimedWork.listOverlaps> {
  return async ({ id }, { principal }) => {
    const seatId = principal?.kind === 'agent' ? seatIdOf(principal) : undefined;
    const seat = seatId === undefined ? undefined : await bus.call(agents.getSeat, { id: seatId });
    if (seat?.task_id !== id || !holdsSeat(principal ?? {}, seat))
      throw new CallError(
        'permission_denied',
        'Only an agent that works on this task can read its overlaps.',
      );
    const rounds = (await roundStore.openBeside(db, id)).filter(({ request }) => sharesFiles(request));
    const own = rounds.find(({ taskId, agentId }) => taskId === id && agentId === seat.agent_id);
    const others = rounds.filter(({ taskId }) => taskId !== id);
    if (own === undefined || others.length === 0) return { items: [] };
    const asked = { agent_id: own.agentId, others: others.map(({ agentId }) => agentId) };
    return { items: overlapsOf(own, others, (await bus.call(claimedWork.listSharedFiles, asked)).items) };
  };
}
