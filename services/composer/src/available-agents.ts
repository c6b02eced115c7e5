import { type Bus } from '@whoosh/bus';
import { agents, LIST_ITEMS_MAX, type ReplyOf, type RequestOf, type work } from '@whoosh/contracts';
import { type TrackRecord, EMPTY_TRACK_RECORD } from './store/track-records.ts';
import { type CandidateAgent, COORDINATOR } from './domain/match.ts';
import { EVERY_SKILL } from './domain/skills.ts';

/** The profiles with which the orchestrator can start agents, and the running agents that accept assignments. */
export async function availableAgents(bus: Bus, causationId?: string): Promise<agents.AgentView[]> {
  const [profiles, running] = await Promise.all([
    listAll(bus, { source: 'profile' }, causationId),
    listAll(bus, { status: 'online', accepts_assignments: true }, causationId),
  ]);
  return [...profiles, ...running];
}

async function listAll(
  bus: Bus,
  filter: Omit<RequestOf<typeof agents.listAgents>, 'limit' | 'cursor'>,
  causationId: string | undefined,
): Promise<agents.AgentView[]> {
  const found: agents.AgentView[] = [];
  for (let cursor: string | undefined; ;) {
    const page = await bus.call(
      agents.listAgents,
      { ...filter, limit: LIST_ITEMS_MAX, ...(cursor !== undefined && { cursor }) },
      causationId === undefined ? {} : { causationId },
    );
    found.push(...page.items);
    if (page.next_cursor === null) return found;
    cursor = page.next_cursor;
  }
}

/** Untrusted code never goes to a running agent, which also works on other tasks. */
export function allowedAgents(
  all: readonly agents.AgentView[],
  wanted: ReplyOf<typeof work.getPreferredProfile>,
): readonly agents.AgentView[] {
  const isolated = wanted.needs_container === true ? all.filter(({ source }) => source === 'profile') : all;
  return onlyPreferred(
    wanted.image === undefined ? isolated : onlyProfiles(isolated),
    wanted.profile_agent_id,
  );
}

/** The people of the repository know that this profile is suitable, so its skills do not matter. */
function onlyPreferred(
  available: readonly agents.AgentView[],
  wanted: string | null,
): readonly agents.AgentView[] {
  const found = available.find(({ agent_id: id }) => id === wanted);
  return found === undefined ? available : [{ ...found, capabilities: [EVERY_SKILL] }];
}

/** An agent that runs already cannot use the image of a repository. It gets the task only when there is no profile. */
function onlyProfiles(available: readonly agents.AgentView[]): readonly agents.AgentView[] {
  const profiles = available.filter(({ source }) => source === 'profile');
  return profiles.length === 0 ? available : profiles;
}

export function candidatesFrom(
  available: readonly agents.AgentView[],
  records: ReadonlyMap<string, TrackRecord>,
): CandidateAgent[] {
  // An agent can be on two pages when the list changes in between.
  const unique = new Map(available.map((agent) => [agent.agent_id, agent]));
  return [...unique.values()].map((agent) => ({
    agent_id: agent.agent_id,
    capabilities: capabilitiesOf(agent),
    status: agent.status,
    activity: agent.activity,
    ...(records.get(agent.agent_id) ?? EMPTY_TRACK_RECORD),
    model: agent.model,
    ...(agent.is_default && { is_default: true }),
    ...(agent.is_builtin && { is_builtin: true }),
    ...(agent.fallbacks && { fallbacks: agent.fallbacks }),
  }));
}

/** Only registered agents coordinate. Their role counts as a capability. */
function capabilitiesOf({ source, role, capabilities }: agents.AgentView): string[] {
  const others = capabilities.filter((one) => one !== COORDINATOR);
  const isCoordinator = role === COORDINATOR || others.length < capabilities.length;
  return source === 'registered' && isCoordinator ? [...others, COORDINATOR] : others;
}
