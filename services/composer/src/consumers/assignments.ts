import { agents, type assignments, teams } from '@whoosh/contracts';
import { type InboxMessage } from '@whoosh/outbox';
import { candidatesFrom } from '../available-agents.ts';
import { changeHolder } from '../domain/change-holder.ts';
import { type Decision, type TeamRole } from '../domain/match.ts';
import { type TeamInputOf } from '../domain/team-input.ts';
import { type Parts } from '../parts.ts';
import * as teamStore from '../store/teams.ts';

const ORCHESTRATOR = 'orchestrator';

/**
 * Follows the work of a running agent. When another agent works than the chosen one, the decision is made again, so that it names that
 * one. A completed assignment changes nothing: the result of the task ends the round.
 */
export async function followAssignment(
  deps: Parts,
  message: InboxMessage,
  assignment: assignments.AssignmentView,
): Promise<void> {
  const { seat, agent_id: agentId, status, reason, queue_position: position } = assignment;
  if (seat == null || status === 'completed') return;
  const { writer, teamType, clock } = deps;
  const decision = await newDecision(deps, assignment);
  const input: TeamInputOf<'assignment'> = {
    kind: 'assignment',
    at: clock.now(),
    by: ORCHESTRATOR,
    round: seat.round,
    agentId,
    status,
    reason,
    ...(position !== undefined && { queued: { position, reason } }),
    ...(decision && { seats: seatsOf(decision) }),
  };
  const actor = { by: ORCHESTRATOR, causationId: message.eventId };
  await writer.transaction(
    async (unit) => {
      const before = await teamStore.load(unit.trx, seat.team_id, { lock: true });
      const after = await unit.change(teamType, seat.team_id, () => input, actor);
      const isChanged = after !== undefined && after.revision > (before?.revision ?? 0);
      if (isChanged && decision !== undefined) await teamStore.saveDecision(unit.trx, decision);
    },
    { message },
  );
}

/** Undefined when the chosen agent works, and when no other agent is suitable. */
async function newDecision(
  { bus, db }: Parts,
  { seat, agent_id: agentId, status }: assignments.AssignmentView,
): Promise<Decision | undefined> {
  const role = teams.TEAM_ROLES.find((one) => one === seat?.role);
  const decision = seat && (await teamStore.decision(db, seat.team_id));
  if (role === undefined || decision == null) return undefined;
  // An agent is started instead of the running ones.
  if (status === 'failed') return changeHolder(decision, role, (id) => id.startsWith('profile:'));
  if (status !== 'accepted' || agentId === null || holderOf(decision, role) === agentId) return undefined;
  const isKnown = decision.input.agents.some(({ agent_id: id }) => id === agentId);
  const added = isKnown
    ? []
    : candidatesFrom([await bus.call(agents.getAgent, { agent_id: agentId })], new Map());
  const input = { ...decision.input, agents: [...decision.input.agents, ...added] };
  return changeHolder({ ...decision, input }, role, (id) => id === agentId);
}

function holderOf({ team }: Decision, role: TeamRole): string | null | undefined {
  return team.members.find((member) => member.role === role)?.agent_id;
}

function seatsOf({ team }: Decision): NonNullable<TeamInputOf<'assignment'>['seats']> {
  return team.members.map(({ role, agent_id: agentId, score, reasons }) => ({
    role,
    agentId,
    score,
    reasons,
  }));
}
