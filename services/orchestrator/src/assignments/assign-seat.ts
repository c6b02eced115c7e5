import { type Bus } from '@whoosh/bus';
import { assignments, teams } from '@whoosh/contracts';
import { type Actor, type UnitOfWork } from '@whoosh/outbox/entities';
import { type Instant } from '@whoosh/stdx';
import { type AssignedSeat, type AssignmentRequest } from './domain/assignment.ts';
import { runningAgentSeat } from './domain/current-round.ts';
import { type AssignmentEntity } from './entity.ts';
import { type AssignmentStore } from './store.ts';

export interface AssignSeatOptions {
  readonly bus: Pick<Bus, 'call'>;
  readonly assignments: AssignmentStore;
  readonly newId: () => string;
}

/** The assignment request for the current round of a team, when a running agent should work in it and has no assignment yet. */
export async function newAssignment(
  { bus, assignments: store, newId }: AssignSeatOptions,
  team: teams.TeamView,
): Promise<AssignmentRequest | undefined> {
  const chosen = runningAgentSeat(team);
  if (chosen === undefined) return undefined;
  const { role, round, agentId } = chosen;
  if (await store.hasSeat({ teamId: team.id, round })) return undefined;
  const { candidates, analysis } = await bus.call(teams.getDecision, { id: team.id });
  // The composer lists the preferred agents first.
  const others = candidates.filter((one) => one.role === role && one.qualified && one.agent_id !== agentId);
  return {
    id: newId(),
    taskId: team.task_id,
    role: null,
    capabilities: analysis.skills
      .filter(({ critical }) => critical)
      .map(({ skill }) => skill)
      .slice(0, assignments.CAPABILITIES_MAX),
    requestedBy: `team ${team.id}`,
    seat: {
      teamId: team.id,
      attempt: team.attempt,
      role,
      round,
      candidates: [agentId, ...others.map((one) => one.agent_id)],
    },
  };
}

/** Ends the assignments of other rounds, and all when the team needs no running agent. */
export async function endOtherRounds(
  unit: UnitOfWork,
  { assignments: store, types }: { readonly assignments: AssignmentStore; readonly types: AssignmentEntity },
  { team, at, actor }: { readonly team: teams.TeamView; readonly at: Instant; readonly actor: Actor },
): Promise<void> {
  const wanted = runningAgentSeat(team)?.round;
  const hasResult = team.status !== 'cancelled' && team.status !== 'failed';
  const reason = `the team is ${team.status.replaceAll('_', ' ')}${team.reason === null ? '' : `: ${team.reason}`}`;
  const input = { type: 'unwanted', at, reason, hasResult } as const;
  const isOver = ({ seat }: { readonly seat?: AssignedSeat | undefined }) => seat?.round !== wanted;
  const open = await store.openOf({ teamId: team.id }, unit.trx);
  for (const { id } of open.filter(isOver)) await unit.change(types.assignment, id, () => input, actor);
}
