import { type Bus, type CallContext } from '@whoosh/bus';
import { agents, CallError, claimedWork, type ReplyOf, type RequestOf, seatIdOf } from '@whoosh/contracts';
import { type DB } from '@whoosh/db';
import { type Kysely } from 'kysely';
import { holdsSeat } from '../provider-waits/domain/wait.ts';
import { overlapsOf, sharesFiles } from './domain/overlaps.ts';
import { RoundStore } from './store.ts';

/** The seat and the tasks decide which agents are compared. The repository that a StatusClaim names has no effect here. */
export function listOverlaps({ bus, db }: { readonly bus: Bus; readonly db: Kysely<DB> }) {
  const store = new RoundStore(db);
  return async (
    { id }: RequestOf<typeof claimedWork.listOverlaps>,
    { principal }: CallContext,
  ): Promise<ReplyOf<typeof claimedWork.listOverlaps>> => {
    const seatId = principal?.kind === 'agent' ? seatIdOf(principal) : undefined;
    const seat = seatId === undefined ? undefined : await bus.call(agents.getSeat, { id: seatId });
    if (seat?.task_id !== id || !holdsSeat(principal ?? {}, seat))
      throw new CallError(
        'permission_denied',
        'Only an agent that works on this task can read its overlaps.',
      );
    const rounds = (await store.openBeside(id)).filter(({ request }) => sharesFiles(request));
    const own = rounds.find(({ taskId, agentId }) => taskId === id && agentId === seat.agent_id);
    const others = rounds.filter(({ taskId }) => taskId !== id);
    if (own === undefined || others.length === 0) return { items: [] };
    const asked = { agent_id: own.agentId, others: others.map(({ agentId }) => agentId) };
    return { items: overlapsOf(own, others, (await bus.call(claimedWork.listSharedFiles, asked)).items) };
  };
}
