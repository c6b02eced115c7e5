import { type AgentProfile, isBuiltin, profileAgentId } from '@whoosh/agent-profiles';
import { type agents, checkedCursor, type ReplyOf, type RequestOf } from '@whoosh/contracts';
import { type Agent } from '../agents/domain/agent.ts';
import { mergePage } from './domain/merge-page.ts';
import { type KnownAgents } from './known-agents.ts';
import { type AgentStore } from '../agents/store.ts';
import { agentView } from '../agents/view.ts';
import { foundAgentView } from './view.ts';

export interface ListAgentsOptions {
  readonly agents: Pick<AgentStore, 'list' | 'count'>;
  readonly known: Pick<KnownAgents, 'match'>;
  /** Adds the newest StatusClaim, which may not be in the agent's row yet. */
  readonly withLastClaim: (agent: Agent) => Agent;
  readonly defaultAgentId?: (() => string | undefined) | undefined;
  readonly profiles?: (() => readonly AgentProfile[]) | undefined;
}

/** Lists registered agents together with those that were only found on the network. */
export function listAgents({
  agents: store,
  known,
  withLastClaim,
  defaultAgentId,
  profiles,
}: ListAgentsOptions) {
  return async (request: RequestOf<typeof agents.listAgents>): Promise<ReplyOf<typeof agents.listAgents>> => {
    const { source, limit, sort, status = 'online', role, accepts_assignments: acceptsAssignments } = request;
    const cursor = checkedCursor(request.cursor);
    const { repository_ids: repositoryIds } = request;
    const [{ unregistered }, count, stored] = await Promise.all([
      // Agents that were only found on the network belong to no repository.
      repositoryIds === undefined ? known.match() : { unregistered: [] },
      store.count(repositoryIds),
      source === 'discovered'
        ? { items: [], nextCursor: null }
        : store.list({ ...request, source, acceptsAssignments, repositoryIds }),
    ]);
    // A found agent runs, and nothing else is known about it.
    const isListed =
      (source ?? 'discovered') === 'discovered' &&
      status === 'online' &&
      role === undefined &&
      acceptsAssignments !== true;
    const { items, nextCursor } = mergePage(
      { ...stored, items: stored.items.map((agent) => agentView(withLastClaim(agent))) },
      isListed ? unregistered.map(foundAgentView) : [],
      { cursor, limit, sort },
    );
    const builtin = new Set(profiles?.().filter(isBuiltin).map(profileAgentId));
    const fallbacks = new Map(
      profiles?.().map((one) => [profileAgentId(one), one.fallbacks?.map((id) => profileAgentId({ id }))]),
    );
    const marked = items.map((one) => ({
      ...one,
      ...(one.agent_id === defaultAgentId?.() && { is_default: true as const }),
      ...(builtin.has(one.agent_id) && { is_builtin: true as const }),
      ...(fallbacks.get(one.agent_id) && { fallbacks: fallbacks.get(one.agent_id) }),
    }));
    return { items: marked, next_cursor: nextCursor, discovered_count: count + unregistered.length };
  };
}
