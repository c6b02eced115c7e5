import { type agents, type ReplyOf } from '@whoosh/contracts';
import { type AgentDiscovery, type DiscoverySettings } from './agent-discovery.ts';
import { type KnownAgents } from './known-agents.ts';
import { groupByNode } from './domain/topology.ts';
import { type AgentStore } from '../agents/store.ts';
import { toText } from '../time/convert.ts';
import { agentView } from '../agents/view.ts';
import { foundAgentView } from './view.ts';

const AGENTS_MAX = 1_000;

export interface TopologyOptions {
  readonly agents: Pick<AgentStore, 'list' | 'count'>;
  readonly known: Pick<KnownAgents, 'match'>;
  readonly discovery: Pick<AgentDiscovery, 'last'>;
  readonly settings: DiscoverySettings;
}

export function getTopology({ agents: store, known, discovery, settings }: TopologyOptions) {
  return async (): Promise<ReplyOf<typeof agents.getTopology>> => {
    const [stored, count, matched] = await Promise.all([
      store.list({ limit: AGENTS_MAX }),
      store.count(),
      known.match(),
    ]);
    const registered = stored.items.filter(({ source }) => source !== 'profile').map(agentView);
    const { method, problem, at } = discovery.last;
    return {
      discovery: {
        method: method ?? null,
        service: settings.service,
        network: settings.network,
        problem: problem ?? null,
        searched_at: toText(at ?? null),
      },
      nodes: groupByNode([
        ...registered.map((agent) => ({ agent, node: matched.registered.get(agent.agent_id)?.node ?? null })),
        ...matched.unregistered.map((found) => ({ agent: foundAgentView(found), node: found.node })),
      ]),
      discovered_count: count + matched.unregistered.length,
    };
  };
}
