import { type assignments } from '@whoosh/contracts';
import { type Assignment } from './domain/assignment.ts';
import { toText } from '../time/convert.ts';

export function assignmentView(assignment: Assignment): assignments.AssignmentView {
  const { seat } = assignment;
  return {
    id: assignment.id,
    task_id: assignment.taskId,
    seat: seat ? { team_id: seat.teamId, attempt: seat.attempt, role: seat.role, round: seat.round } : null,
    role: assignment.role,
    capabilities: [...assignment.capabilities],
    status: assignment.status,
    agent_id: assignment.agentId,
    epoch: assignment.epoch,
    accept_until: toText(assignment.acceptUntil),
    outcome: assignment.outcome,
    summary: assignment.summary,
    reason: assignment.reason,
    ...(assignment.queuePosition !== undefined && { queue_position: assignment.queuePosition }),
    requested_by: assignment.requestedBy,
    revision: assignment.revision,
    created_at: toText(assignment.createdAt),
    updated_at: toText(assignment.updatedAt),
  };
}
