import { type agents } from '@whoosh/contracts';
import { type Assignment } from '../assignments/domain/assignment.ts';
import { type Deployment } from '../deployments/domain/deployment.ts';

const ENDED_DEPLOYMENTS: ReadonlySet<string> = new Set<Deployment['status']>([
  'draining',
  'removed',
  'failed',
]);

export function seatOfDeployment(deployment: Deployment): agents.AgentSeat {
  const { agentId, ownerKind, ownerId, taskId, role, slot, generation, desired, status } = deployment;
  return {
    agent_id: agentId,
    owner_kind: ownerKind,
    owner_id: ownerId,
    task_id: taskId,
    role,
    round: slot,
    generation,
    has_ended: desired === 'absent' || ENDED_DEPLOYMENTS.has(status),
  };
}

/** Undefined before an agent has got it, and for an assignment without a team. */
export function seatOfAssignment(assignment: Assignment): agents.AgentSeat | undefined {
  const { agentId, taskId, seat, epoch, status } = assignment;
  if (seat === undefined || agentId === null) return undefined;
  return {
    agent_id: agentId,
    owner_kind: 'team',
    owner_id: seat.teamId,
    task_id: taskId,
    role: seat.role,
    round: seat.round,
    generation: epoch,
    has_ended: status !== 'accepted',
  };
}
