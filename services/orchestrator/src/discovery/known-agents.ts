import { type MatchedAgents, matchRegistered } from './domain/found-agents.ts';
import { type AgentStore } from '../agents/store.ts';
import { type AgentDiscovery } from './agent-discovery.ts';

/** Compares the agents that were found on the network with those in the registry. */
export class KnownAgents {
  readonly #agents: Pick<AgentStore, 'endpoints'>;
  readonly #discovery: Pick<AgentDiscovery, 'last'>;

  constructor(agents: Pick<AgentStore, 'endpoints'>, discovery: Pick<AgentDiscovery, 'last'>) {
    this.#agents = agents;
    this.#discovery = discovery;
  }

  async match(): Promise<MatchedAgents> {
    const { agents: found } = this.#discovery.last;
    if (found.length === 0) return { registered: new Map(), unregistered: [] };
    return matchRegistered(found, await this.#agents.endpoints());
  }
}
