import { type agents } from '@whoosh/contracts';

type Node = agents.Topology['nodes'][number];

/** Agents by the node on which they run, in the order of the names. Those on an unknown node come last. */
export function groupByNode(
  all: readonly { readonly agent: agents.AgentView; readonly node: string | null }[],
): Node[] {
  const nodes = [...new Set(all.map(({ node }) => node))].toSorted(byName);
  return nodes.map((node) => ({
    node,
    agents: all.filter((one) => one.node === node).map(({ agent }) => toTopologyAgent(agent)),
  }));
}

function byName(a: string | null, b: string | null): number {
  if (a === null || b === null) return a === b ? 0 : a === null ? 1 : -1;
  return a < b ? -1 : 1;
}

function toTopologyAgent(agent: agents.AgentView): Node['agents'][number] {
  const { agent_id, name, role, source, status, endpoint, council_id, team_id } = agent;
  return { agent_id, name, role, source, status, endpoint, council_id, team_id };
}
