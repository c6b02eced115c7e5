import { type AgentProfile } from '@whoosh/agent-profiles';
import { type Bus } from '@whoosh/bus';
import { agents as calls } from '@whoosh/contracts';
import { supervise } from '@whoosh/lifecycle';
import { type Clock } from '@whoosh/stdx';
import { type Log, type Registry } from '@whoosh/lifecycle/telemetry';
import { type DockerClient } from '../docker/docker-client.ts';
import { type Agent } from '../agents/domain/agent.ts';
import { getAgent } from './get-agent.ts';
import { getTopology } from './get-topology.ts';
import { listAgents } from './list-agents.ts';
import { listPeers } from './list-peers.ts';
import { type AgentStore } from '../agents/store.ts';
import { AgentDiscovery, type DiscoverySettings } from './agent-discovery.ts';
import { KnownAgents } from './known-agents.ts';

export interface StartDiscoveryOptions {
  readonly bus: Bus;
  readonly agents: AgentStore;
  readonly docker: DockerClient;
  readonly discovery: DiscoverySettings;
  readonly clock: Clock;
  readonly registry: Registry;
  readonly log: Log;
  readonly withLastClaim: (agent: Agent) => Agent;
  readonly defaultAgentId?: () => string | undefined;
  readonly profiles?: () => readonly AgentProfile[];
}

/** Serves the calls that read agents, and searches the network for those that have not registered. */
export function startDiscovery(options: StartDiscoveryOptions): AsyncDisposable {
  const { bus, agents, discovery: settings, log, withLastClaim } = options;
  const discovery = new AgentDiscovery({ ...options, settings });
  const known = new KnownAgents(agents, discovery);
  bus.serve(
    calls.listAgents,
    listAgents({
      agents,
      known,
      withLastClaim,
      defaultAgentId: options.defaultAgentId,
      profiles: options.profiles,
    }),
  );
  bus.serve(calls.getAgent, getAgent({ agents, discovery, withLastClaim }));
  bus.serve(calls.listPeers, listPeers({ agents, known }));
  bus.serve(calls.getTopology, getTopology({ agents, known, discovery, settings }));
  return supervise('discovery', (signal) => discovery.run(signal), { log });
}
