import { type CallContext, type HandlerOf } from '@whoosh/bus';
import { agents, CallError, seatIdOf, tasks, type teams } from '@whoosh/contracts';
import { seatFor } from '../domain/seat-claim.ts';
import { type Parts } from '../parts.ts';
import * as teamStore from '../store/teams.ts';
import { teamView } from '../store/view.ts';

/** An agent claims an open seat for itself. One decision at a time is stored, so one agent wins, also across replicas. */
export function claimSeat({ bus, db, composer }: Parts): HandlerOf<typeof teams.claimSeat> {
  return async ({ id, agent_id: agentId, role }, ctx) => {
    rejectOthers(agentId, ctx);
    const claim = { role, agent_id: agentId };
    const before = await teamStore.read(db, id);
    const seat = seatFor(before, claim);
    if (seat instanceof CallError) throw seat;
    // While the team waits, the claim must still be stored.
    if (seat === 'held' && before.status !== 'waiting') return teamView(before);

    const task = await bus.call(tasks.getTask, { id: before.taskId });
    const agent = await bus.call(agents.getAgent, { agent_id: agentId });
    if (agent.source !== 'registered') {
      throw new CallError(
        'failed_precondition',
        `${agentId} is no registered agent, so it takes no assignments. Name one that has registered itself.`,
      );
    }
    if (agent.status !== 'online') {
      throw new CallError('failed_precondition', `${agentId} is ${agent.status}. Send a StatusClaim first.`);
    }
    const others = (await composer.available()).filter((one) => one.agent_id !== agentId);
    const available = [agent, ...others];
    const { review, needsContainer } = await composer.optionsFor(task, available);
    if (needsContainer === true) {
      const why =
        'This task runs code of an author without write access, so only a new agent in a container may work on it.';
      throw new CallError('failed_precondition', why);
    }
    const after = await composer.recompose(
      id,
      task,
      { available, review },
      {
        by: agentId,
        claim,
      },
    );
    const result = seatFor(after ?? before, claim);
    if (result instanceof CallError) throw result;
    if (after === undefined || result === 'open') {
      throw new CallError(
        'failed_precondition',
        `The team cannot start: ${after?.reason ?? 'it was deleted'}.`,
      );
    }
    return teamView(after);
  };
}

/** An agent that WHOOSH started, or that works on an assignment, has a seat already. Services claim tasks for their agents. */
function rejectOthers(agentId: string, { principal }: CallContext): void {
  if (principal?.kind === 'service') return;
  if (principal?.kind === 'agent' && principal.id === agentId && seatIdOf(principal) === undefined) return;
  throw new CallError(
    'permission_denied',
    'An agent may only claim a seat for itself, with the token of its registration.',
  );
}
