/** The events that can change no team. The inbox does not store them. */
import { agents, type Change, type CloudEvent, type deployments, tasks } from '@whoosh/contracts';

export function ignoresTaskEvent({ type, data }: Pick<CloudEvent, 'type' | 'data'>): boolean {
  const {
    revision,
    attempt,
    kind,
    feedback = 0,
    change,
  } = data as tasks.TaskView & { readonly change: Change };
  // A new task has no team that could end. A known task that changes its kind has this event too.
  if (type === tasks.taskOpened.type && revision === 1 && attempt === 1) return kind !== 'work';
  // The monitor only repeats what a team has reported. But a team that has given up its round learns of waiting feedback from this.
  return change.by === 'composer' && feedback === 0;
}

export function ignoresAgentEvent({ type, data }: Pick<CloudEvent, 'type' | 'data'>): boolean {
  if (type.startsWith('whoosh.deployment.')) {
    const { owner_kind: kind, desired } = data as deployments.DeploymentView;
    // Only the end of its round makes the deployment of a team absent.
    return kind !== 'team' || desired === 'absent';
  }
  if (!type.startsWith('whoosh.agent.')) return false;
  if (type !== agents.agentRegistered.type && type !== agents.agentOnline.type) return true;
  const { source, accepts_assignments: accepts, team_id: teamId, activity } = data as agents.AgentView;
  return source !== 'profile' && !accepts && (teamId === null || activity !== 'working');
}
