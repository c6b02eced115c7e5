import { type AgentProfile, profileAgentId } from '@whoosh/agent-profiles';
import { type EntityWriter } from '@whoosh/outbox/entities';
import { type Clock } from '@whoosh/stdx';
import { type Agent, type AgentInput } from '../agents/domain/agent.ts';
import { type AgentEntity } from '../agents/entity.ts';
import { type AgentStore } from '../agents/store.ts';

export interface SaveProfilesOptions {
  readonly writer: EntityWriter;
  readonly types: AgentEntity;
  readonly agents: AgentStore;
  readonly clock: Clock;
  readonly newId: () => string;
}

const ACTOR = { by: 'orchestrator' };

/** Writes the configured profiles into the table of agents, where the composer finds them, and removes those that are not configured any more. */
export async function saveProfiles(
  { writer, types, agents, clock, newId }: SaveProfilesOptions,
  profiles: readonly AgentProfile[],
): Promise<void> {
  const configured = new Set(profiles.map(profileAgentId));
  for (const profile of profiles) {
    const input = toRegistration(profile, newId(), clock.now());
    await writer.transaction(
      async (unit) =>
        (await unit.change(types.agent, input.agentId, () => input, ACTOR)) ??
        (await unit.create(types.agent, input, ACTOR)),
    );
  }
  for (const agentId of await agents.profileIds()) {
    if (configured.has(agentId)) continue;
    const withdraw = ({ removedAt }: Agent): AgentInput | undefined =>
      removedAt === null
        ? { type: 'withdrawn', at: clock.now(), reason: 'it is not configured any more' }
        : undefined;
    await writer.transaction((unit) => unit.change(types.agent, agentId, withdraw, ACTOR));
  }
}

function toRegistration(
  profile: AgentProfile,
  id: string,
  at: number,
): Extract<AgentInput, { type: 'registered' }> {
  const { id: name, capabilities, model } = profile;
  return {
    type: 'registered',
    id,
    agentId: profileAgentId(profile),
    at,
    profile: { name, role: null, capabilities, model, endpoint: null, acceptsAssignments: false },
    origin: { source: 'profile', deploymentId: null, generation: null, councilId: null, teamId: null },
  };
}
