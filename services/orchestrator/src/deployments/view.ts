import { type deployments } from '@whoosh/contracts';
import { type Deployment } from './domain/deployment.ts';
import { toText } from '../time/convert.ts';

/** Leaves out the environment and the hash of the join token. */
export function deploymentView(deployment: Deployment): deployments.DeploymentView {
  return {
    id: deployment.id,
    owner_kind: deployment.ownerKind,
    owner_id: deployment.ownerId,
    task_id: deployment.taskId,
    project: deployment.project,
    role: deployment.role,
    slot: deployment.slot,
    wave: deployment.wave,
    agent_id: deployment.agentId,
    profile_agent_id: deployment.profileAgentId,
    runtime: deployment.runtime,
    image: deployment.image,
    desired: deployment.desired,
    status: deployment.status,
    reason: deployment.reason,
    ...(deployment.queuePosition !== undefined && { queue_position: deployment.queuePosition }),
    ...(deployment.turn !== undefined && { turn: deployment.turn }),
    attempt: deployment.attempt,
    generation: deployment.generation,
    runtime_ref: deployment.runtimeRef,
    first_claim_at: toText(deployment.firstClaimAt),
    healthy_deadline_at: toText(deployment.healthyDeadlineAt),
    retry_at: toText(deployment.retryAt),
    revision: deployment.revision,
    created_at: toText(deployment.createdAt),
    updated_at: toText(deployment.updatedAt),
  };
}
