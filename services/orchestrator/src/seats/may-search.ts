import { type AgentProfile, profileAgentId } from '@whoosh/agent-profiles';
import { type AgentStore } from '../agents/store.ts';
import { type DeploymentStore } from '../deployments/store.ts';

export interface SearchOptions {
  readonly profiles: () => readonly AgentProfile[];
  readonly agents: Pick<AgentStore, 'find'>;
  readonly deployments: Pick<DeploymentStore, 'find'>;
}

/** Whether the profile of an agent allows web search. The gateway asks here, because an agent could claim any profile. */
export async function maySearch(
  { profiles, agents, deployments }: SearchOptions,
  agentId: string,
): Promise<boolean> {
  const searching = profiles()
    .filter((profile) => profile.web_search === true)
    .map(profileAgentId);
  if (searching.length === 0) return false;
  const deploymentId = (await agents.find(agentId))?.deploymentId;
  const deployment = deploymentId ? await deployments.find(deploymentId) : undefined;
  return searching.includes(deployment?.profileAgentId ?? '');
}
