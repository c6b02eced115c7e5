import { agents, type assignments, type CloudEvent, deployments } from '@whoosh/contracts';
import { inboxEvent, type InboxHandler, type InboxMessage } from '@whoosh/outbox';
import { type Parts } from '../parts.ts';
import { followAssignment } from './assignments.ts';
import { type TeamInput } from '../domain/team-input.ts';

interface AgentDependencies extends Parts {
  /** Called when a profile was configured, or an agent accepts assignments, that a waiting team may need. */
  readonly onAvailable: () => void;
}

const ORCHESTRATOR = 'orchestrator';

/** Follows the deployments and assignments of each team, and notes when their agents begin to work. */
export function onAgent(deps: AgentDependencies): InboxHandler {
  return async (message) => {
    const event = inboxEvent(message);
    if (event.type.startsWith('whoosh.deployment.')) {
      await followDeployment(deps, message, (event as CloudEvent<deployments.DeploymentView>).data);
    } else if (event.type.startsWith('whoosh.assignment.')) {
      await followAssignment(deps, message, (event as CloudEvent<assignments.AssignmentView>).data);
    } else if (event.type === agents.agentRegistered.type || event.type === agents.agentOnline.type) {
      await followAgent(deps, message, (event as CloudEvent<agents.AgentView>).data);
    }
  };
}

async function followDeployment(
  deps: AgentDependencies,
  message: InboxMessage,
  deployment: deployments.DeploymentView,
): Promise<void> {
  if (deployment.owner_kind !== 'team') return;
  const { status, retry_at: retryAt, queue_position: position, reason } = deployment;
  await changeTeam(deps, message, deployment.owner_id, {
    kind: 'deployment',
    at: deps.clock.now(),
    by: ORCHESTRATOR,
    round: deployment.slot,
    deploymentId: deployment.id,
    status,
    isGivenUp: status === 'failed' && retryAt === null,
    reason,
    ...(position !== undefined && reason !== null && { queued: { position, reason } }),
  });
}

async function followAgent(
  deps: AgentDependencies,
  message: InboxMessage,
  agent: agents.AgentView,
): Promise<void> {
  if (agent.source === 'profile' || agent.accepts_assignments) return deps.onAvailable();
  const { team_id: teamId, deployment_id: deploymentId } = agent;
  if (teamId === null || deploymentId === null || agent.activity !== 'working') return;
  const { slot: round } = await deps.bus.call(deployments.getDeployment, { id: deploymentId });
  const input = {
    kind: 'agent_working',
    at: deps.clock.now(),
    by: ORCHESTRATOR,
    round,
    deploymentId,
  } as const;
  await changeTeam(deps, message, teamId, input);
}

/** An event about a team that does not exist changes nothing. */
async function changeTeam(
  { writer, teamType }: AgentDependencies,
  message: InboxMessage,
  teamId: string,
  input: TeamInput,
): Promise<void> {
  const actor = { by: input.by, causationId: message.eventId };
  await writer.transaction((unit) => unit.change(teamType, teamId, () => input, actor), { message });
}
