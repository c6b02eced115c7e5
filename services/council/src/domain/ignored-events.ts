/** The events that can change no council. The inbox does not store them. */
import { agents, type CloudEvent, type deployments, tasks } from '@whoosh/contracts';
import { workRules } from '@whoosh/contracts/work-kinds';

/** A new task has no council that could end. A brief that becomes work for a team begins another attempt. */
export function ignoresTaskEvent({ type, data }: Pick<CloudEvent, 'type' | 'data'>): boolean {
  const { revision, kind, attempt, council_id: councilId } = data as tasks.TaskView;
  if (attempt > 1 || councilId !== null || workRules({ kind }).needsCouncil) return false;
  return kind === 'work' || (type === tasks.taskOpened.type && revision === 1);
}

/** Each agent may claim a seat, so the presence of all agents counts. */
export function ignoresAgentEvent({ type, data }: Pick<CloudEvent, 'type' | 'data'>): boolean {
  if (!type.startsWith('whoosh.deployment.'))
    return type !== agents.agentOffline.type && type !== agents.agentOnline.type;
  const { owner_kind: kind, desired } = data as deployments.DeploymentView;
  return kind !== 'council' || desired !== 'present';
}
