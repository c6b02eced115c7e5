import type { Agent, Council, Deployment, LiveData, Task, Team } from './live-data.ts';

/** What counts as active. Each number on the page comes from these rules, so a tab and its view never differ. */
export const isActiveCouncil = ({ status }: Pick<Council, 'status'>): boolean =>
  status === 'forming' || status === 'active';

export const isActiveTeam = ({ status }: Pick<Team, 'status'>): boolean =>
  !['completed', 'failed', 'cancelled'].includes(status);

export const isOpenTask = ({
  status,
  brief,
  removed_at: removedAt,
}: Pick<Task, 'status' | 'brief' | 'removed_at'>): boolean =>
  removedAt === null && !['completed', 'done', 'cancelled'].includes(brief?.stage ?? status);

/** A profile is no agent, but the settings to start one. */
export const isAgent = ({ source }: Pick<Agent, 'source'>): boolean => source !== 'profile';

export const isConnectedAgent = (agent: Pick<Agent, 'source' | 'status'>): boolean =>
  isAgent(agent) && agent.status !== 'offline';

export const isActiveDeployment = ({ status, desired }: Pick<Deployment, 'status' | 'desired'>): boolean =>
  desired === 'present' && status !== 'failed' && status !== 'removed';

export interface Count {
  readonly active: number;
  readonly all: number;
  /** Such as `active team`. */
  readonly noun: string;
}

export type CountedView = 'councils' | 'teams' | 'tasks' | 'agents' | 'deployments';

export function countsOf(live: LiveData): Readonly<Record<CountedView, Count>> {
  const agents = [...live.agents.value.values()].filter(isAgent);
  return {
    councils: count(live.councils.value.values(), isActiveCouncil, 'active council'),
    teams: count(live.teams.value.values(), isActiveTeam, 'active team'),
    tasks: count(live.tasks.value.values(), isOpenTask, 'open task'),
    agents: count(agents, isConnectedAgent, 'connected agent'),
    deployments: count(live.deployments.value.values(), isActiveDeployment, 'active deployment'),
  };
}

function count<Item>(items: Iterable<Item>, isActive: (item: Item) => boolean, noun: string): Count {
  const all = [...items];
  return { active: all.filter(isActive).length, all: all.length, noun };
}
