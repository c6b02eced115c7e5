import { type Bus } from '@whoosh/bus';
import { type CloudEvent, type councils, tasks, type teams } from '@whoosh/contracts';
import { type Actor, type EntityWriter } from '@whoosh/outbox/entities';
import { inboxEvent, type InboxHandler, type InboxMessage } from '@whoosh/outbox';
import { type Clock } from '@whoosh/stdx';
import { traceHeaders } from '@whoosh/lifecycle/telemetry';
import { type AgentEntity } from '../agents/entity.ts';
import { endOtherRounds, newAssignment } from '../assignments/assign-seat.ts';
import { type AssignmentEntity } from '../assignments/entity.ts';
import { seatEnvironment } from './domain/agent-environment.ts';
import { type AssignmentRequest } from '../assignments/domain/assignment.ts';
import { type Deployment, type Want } from '../deployments/domain/deployment.ts';
import {
  councilSeats,
  hasRoundDeployment,
  type Owner,
  type Seat,
  toOwner,
  teamSeats,
} from './domain/seats.ts';
import { changeDeployment, type DeploymentEntity } from '../deployments/entity.ts';
import { type AgentStore } from '../agents/store.ts';
import { type AssignmentStore } from '../assignments/store.ts';
import { type DeploymentStore } from '../deployments/store.ts';
import { type OwnerStore } from './owner-store.ts';

export interface OwnersOptions {
  readonly bus: Pick<Bus, 'call'>;
  readonly writer: EntityWriter;
  readonly types: AgentEntity & AssignmentEntity & DeploymentEntity;
  readonly owners: OwnerStore;
  readonly agents: AgentStore;
  readonly deployments: DeploymentStore;
  readonly assignments: AssignmentStore;
  readonly clock: Clock;
  readonly newId: () => string;
  readonly runtime: Deployment['runtime'];
  readonly image: string;
  /** Deployments may have changed. */
  readonly onChanged: () => void;
}

/**
 * Keeps one deployment per seat of each council and team, or an assignment when a running agent has the seat. Both end when the seat no
 * longer needs an agent of ours. Only the newest revision of a council or team counts, so repeated and late events change nothing.
 */
export function onOwner(options: OwnersOptions): InboxHandler {
  return async (message) => {
    const event = inboxEvent(message);
    const state = readOwnerState(event);
    if (state === undefined || (await options.owners.isKnown(state.owner))) return;
    const wants = await newWants(options, state);
    const request = state.team && (await newAssignment(options, state.team));
    await storeAgents(options, state, { wants, request }, message);
    options.onChanged();
  };
}

export function ignoresOwnerEvent({ type, data }: CloudEvent): boolean {
  return type.startsWith('whoosh.team.') && hasRoundDeployment(data as teams.TeamView);
}

interface OwnerState {
  readonly owner: Owner;
  readonly seats: readonly Seat[];
  readonly team?: teams.TeamView;
}

function readOwnerState({ type, data }: CloudEvent): OwnerState | undefined {
  if (type.startsWith('whoosh.council.')) {
    const view = data as councils.CouncilView;
    return { owner: toOwner('council', view), seats: councilSeats(view) };
  }
  if (type.startsWith('whoosh.team.')) {
    const view = data as teams.TeamView;
    return { owner: toOwner('team', view), seats: teamSeats(view), team: view };
  }
  return undefined;
}

/** The seats without a deployment. The task is only read when there is such a seat. */
async function newWants(options: OwnersOptions, { owner, seats }: OwnerState): Promise<Want[]> {
  const existing = await options.deployments.seatsOf({ ownerKind: owner.kind, ownerId: owner.id });
  const missing = seats.filter((seat) => !existing.some((one) => isSameSeat(one, seat)));
  if (missing.length === 0) return [];
  const task = await options.bus.call(tasks.getTask, { id: owner.taskId });
  const profileIds = missing.flatMap(({ profileAgentId }) => profileAgentId ?? []);
  const profiles = new Map(
    (await options.agents.findMany(profileIds)).map((agent) => [agent.agentId, agent]),
  );
  const { traceparent } = traceHeaders();
  return missing.map((seat) => ({
    id: options.newId(),
    ownerKind: owner.kind,
    ownerId: owner.id,
    taskId: owner.taskId,
    project: owner.project,
    role: seat.role,
    slot: seat.slot,
    wave: null,
    agentId: seat.agentId,
    profileAgentId: seat.profileAgentId,
    runtime: options.runtime,
    image: options.image,
    environment: {
      ...seatEnvironment(owner, seat, task, profiles.get(seat.profileAgentId ?? '')),
      ...(traceparent !== undefined && { TRACEPARENT: traceparent }),
    },
  }));
}

async function storeAgents(
  { writer, types, owners, deployments, assignments, clock }: OwnersOptions,
  { owner, seats, team }: OwnerState,
  { wants, request }: { readonly wants: readonly Want[]; readonly request: AssignmentRequest | undefined },
  message: InboxMessage,
): Promise<void> {
  const at = clock.now();
  const state = `the ${owner.kind} is ${owner.status}`;
  const reason = owner.reason === null ? state : `${state}: ${owner.reason}`;
  const actor: Actor = { by: `${owner.kind} ${owner.id}`, causationId: message.eventId };
  await writer.transaction(
    async (unit) => {
      // Locks the owner's row: two processes with different revisions of it work one after the other.
      if (!(await owners.advance(unit.trx, owner, at))) return;
      for (const want of wants)
        await unit.create(types.deployment, { type: 'wanted', at, reason, want }, actor);
      const existing = await deployments.seatsOf({ ownerKind: owner.kind, ownerId: owner.id }, unit.trx);
      for (const { id, ...seat } of existing) {
        if (seats.some((one) => isSameSeat(one, seat))) continue;
        await changeDeployment(unit, types, { id, input: { type: 'unwanted', at, reason }, actor });
      }
      if (team === undefined) return;
      await endOtherRounds(unit, { assignments, types }, { team, at, actor });
      if (request !== undefined)
        await unit.create(types.assignment, { type: 'requested', at, order: request }, actor);
    },
    { message },
  );
}

function isSameSeat(a: Pick<Seat, 'role' | 'slot'>, b: Pick<Seat, 'role' | 'slot'>): boolean {
  return a.role === b.role && a.slot === b.slot;
}
