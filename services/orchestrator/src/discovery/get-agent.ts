import { type agents, CallError, type RequestOf } from '@whoosh/contracts';
import { type Agent } from '../agents/domain/agent.ts';
import { type AgentDiscovery } from './agent-discovery.ts';
import { type AgentStore } from '../agents/store.ts';
import { agentView } from '../agents/view.ts';
import { foundAgentView } from './view.ts';

export interface GetAgentOptions {
  readonly agents: Pick<AgentStore, 'find'>;
  readonly discovery: Pick<AgentDiscovery, 'last'>;
  /** Adds the newest StatusClaim, which may not be in the agent's row yet. */
  readonly withLastClaim: (agent: Agent) => Agent;
}

export function getAgent({ agents: store, discovery, withLastClaim }: GetAgentOptions) {
  return async ({ agent_id: agentId }: RequestOf<typeof agents.getAgent>): Promise<agents.AgentView> => {
    const agent = await store.find(agentId);
    if (agent !== undefined) return agentView(withLastClaim(agent));
    const found = discovery.last.agents.find((one) => one.agentId === agentId);
    if (found === undefined) throw new CallError('not_found', `There is no agent ${agentId}.`);
    return foundAgentView(found);
  };
}
