import { type CallContext } from '@whoosh/bus';
import { type agents, CallError, type ReplyOf, type RequestOf, seatIdOf } from '@whoosh/contracts';
import { type WorkingTimeStore } from './working-time-store.ts';
import { getSeat, type SeatStores } from './get-seat.ts';

/** Stores how long an agent has worked, and returns the time of its whole team or seat. */
export function reportWork({
  workingTimes,
  ...stores
}: SeatStores & { readonly workingTimes: WorkingTimeStore }) {
  const read = getSeat(stores);
  return async (
    { agent_id: agentId, worked_ms: workedMs }: RequestOf<typeof agents.reportWork>,
    { principal }: CallContext,
  ): Promise<ReplyOf<typeof agents.reportWork>> => {
    const id = seatIdOf(principal ?? {});
    const generation = principal?.generation;
    if (principal?.id !== agentId || id === undefined || generation === undefined) {
      throw new CallError('permission_denied', 'Only an agent with a task reports its own work.');
    }
    await workingTimes.save({ seatId: id, generation }, workedMs);
    return { total_ms: await workingTimes.total({ id, ...(await read({ id })) }) };
  };
}
