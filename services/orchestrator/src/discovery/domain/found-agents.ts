/** Which agents run in the swarm or answer in DNS without having registered. Pure: the answers of Docker and DNS are the input. */
import { createHash } from 'node:crypto';
import { type Instant, uuidV7 } from '@whoosh/stdx';

const NODE_CHARACTERS = 12;
const AGENT_ID_CHARACTERS_MAX = 128;

/** An agent that was found on the network. */
export interface FoundAgent {
  readonly id: string;
  readonly agentId: string;
  readonly name: string;
  /** An IP address on the network of agents. */
  readonly address: string;
  /** The name of the node, when Docker tells it. */
  readonly node: string | null;
  readonly since: Instant;
}

/** A running task of the service of agents. */
export interface AgentTask {
  readonly id: string;
  readonly createdAt: Instant;
  /** The name of its service. */
  readonly service: string;
  /** Undefined for a service that runs once on each node. */
  readonly slot: number | undefined;
  readonly nodeId: string;
  /** The name of the node, or its id. */
  readonly node: string;
  readonly networks: readonly {
    readonly name: string;
    /** With or without its prefix length. */ readonly address: string;
  }[];
}

/** The names that mean the same object: the exact name, otherwise those with the name of a stack before it. */
export function matchingNames(names: Iterable<string>, wanted: string): string[] {
  const all = [...new Set(names)];
  return all.includes(wanted) ? [wanted] : all.filter((name) => name.endsWith(`_${wanted}`));
}

/** The tasks with an address on the network. Each is one agent. */
export function agentsOfTasks(tasks: readonly AgentTask[], network: string): FoundAgent[] {
  const names = matchingNames(
    tasks.flatMap(({ networks }) => networks.map(({ name }) => name)),
    network,
  );
  return tasks.flatMap(({ id, createdAt, service, slot, nodeId, node, networks }) => {
    const address = networks.find(({ name }) => names.includes(name))?.address.split('/', 1)[0];
    if (address === undefined) return [];
    const name = `${service}.${slot ?? nodeId.slice(0, NODE_CHARACTERS)}`;
    return [{ id: foundId(id, createdAt), agentId: toAgentId(name), name, address, node, since: createdAt }];
  });
}

/** Each address of the service is one agent. */
export function agentsOfAddresses(
  addresses: readonly string[],
  service: string,
  since: Instant,
): FoundAgent[] {
  return [...new Set(addresses)].map((address) => ({
    // Every replica of this service must give an agent the same id, and only the address is the same for all.
    id: foundId(`${service} ${address}`, 0),
    agentId: toAgentId(`${service}-${address}`),
    name: `${service} at ${address}`,
    address,
    node: null,
    since,
  }));
}

/** What an agent in the registry says about its address. */
export interface RegisteredEndpoint {
  readonly agentId: string;
  readonly endpoint: string | null;
}

export interface MatchedAgents {
  /** What was found of a registered agent, by its agent id. */
  readonly registered: ReadonlyMap<string, FoundAgent>;
  readonly unregistered: readonly FoundAgent[];
}

/** Finds out which agents have registered: those with the same id, or whose endpoint leads to the found address or name. */
export function matchRegistered(
  found: readonly FoundAgent[],
  endpoints: readonly RegisteredEndpoint[],
): MatchedAgents {
  const byEndpoint = new Map(endpoints.map(({ agentId, endpoint }) => [endpointHost(endpoint), agentId]));
  const byId = new Map(endpoints.map(({ agentId }) => [agentId, agentId]));
  const registered = new Map<string, FoundAgent>();
  const unregistered = found.filter((agent) => {
    const agentId =
      byId.get(agent.agentId) ?? byEndpoint.get(agent.address) ?? byEndpoint.get(agent.name.toLowerCase());
    if (agentId !== undefined) registered.set(agentId, agent);
    return agentId === undefined;
  });
  return { registered, unregistered };
}

function endpointHost(endpoint: string | null): string | undefined {
  return /^https?:\/\/(?:\[(?<ipv6>[^\]]+)\]|(?<name>[^/:]+))/i
    .exec(endpoint ?? '')
    ?.slice(1)
    .find((host) => host !== undefined)
    ?.toLowerCase();
}

/** Sorts by time among the ids of registered agents. */
function foundId(key: string, since: Instant): string {
  return uuidV7(since, createHash('sha256').update(key).digest());
}

function toAgentId(name: string): string {
  return name.replaceAll(/[^a-zA-Z0-9_:-]/g, '-').slice(0, AGENT_ID_CHARACTERS_MAX);
}
