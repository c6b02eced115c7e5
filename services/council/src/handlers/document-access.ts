import { type Bus } from '@whoosh/bus';
import { agents, CallError, type Principal, readUcxlAddress, seatIdOf } from '@whoosh/contracts';

/**
 * Limits agents that WHOOSH has started to the documents of their task: a text in an issue may have taken such an agent over. Agents that
 * an operator has registered, and other programs, have no limit.
 *
 * @throws CallError `permission_denied`
 */
export async function checkAccess(
  bus: Pick<Bus, 'call'>,
  principal: Principal | undefined,
  address: string,
): Promise<void> {
  const seatId = principal?.role === 'agent' ? seatIdOf(principal) : undefined;
  if (seatId === undefined) return;
  const { task_id: taskId } = await bus.call(agents.getSeat, { id: seatId });
  if (taskId === null || readUcxlAddress(address)?.task !== taskId)
    throw new CallError('permission_denied', 'This agent may only use the documents of its own task.');
}
