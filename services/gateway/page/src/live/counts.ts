import { type Agent, type Council, type Deployment, type Task } from './views.ts';

export const isActiveCouncil = ({ status }: Pick<Council, 'status'>): boolean =>
  status === 'forming' || status === 'active';

export const isOpenTask = ({
  status,
  brief,
  state_reason: reason,
  removed_at: removedAt,
}: Pick<Task, 'status' | 'brief' | 'state_reason' | 'removed_at'>): boolean =>
  removedAt === null &&
  (reason === 'reproduction' || !['completed', 'done', 'cancelled'].includes(brief?.stage ?? status));

/** A profile is no agent, but the settings to start one. */
export const isAgent = ({ source }: Pick<Agent, 'source'>): boolean => source !== 'profile';

export const isConnectedAgent = (agent: Pick<Agent, 'source' | 'status'>): boolean =>
  isAgent(agent) && agent.status !== 'offline';

export const isActiveDeployment = ({ status, desired }: Pick<Deployment, 'status' | 'desired'>): boolean =>
  desired === 'present' && status !== 'failed' && status !== 'removed';
