import { assignments } from '@whoosh/contracts';
import { type EntityType } from '@whoosh/outbox/entities';
import { Counter, type Registry } from '@whoosh/lifecycle/telemetry';
import { type Assignment, type AssignmentInput, stepAssignment } from './domain/assignment.ts';
import { type AssignmentStore } from './store.ts';
import { assignmentView } from './view.ts';

/** For a part that may change this entity. */
export interface AssignmentEntity {
  readonly assignment: EntityType<Assignment, AssignmentInput>;
}

export function assignmentEntity(
  store: AssignmentStore,
  registry: Registry,
): EntityType<Assignment, AssignmentInput> {
  const transitions = new Counter({
    name: 'whoosh_assignment_transitions_total',
    help: 'Events of assignments: requested, offered, accepted, revoked, completed, failed.',
    labelNames: ['to'],
    registers: [registry],
  });
  return {
    step: stepAssignment,
    lock: (trx, id) => store.lock(trx, id),
    insert: (trx, assignment) => store.insert(trx, assignment),
    update: (trx, _before, after) => store.update(trx, after),
    events: {
      requested: assignments.assignmentRequested,
      offered: assignments.assignmentOffered,
      accepted: assignments.assignmentAccepted,
      revoked: assignments.assignmentRevoked,
      completed: assignments.assignmentCompleted,
      failed: assignments.assignmentFailed,
      cancelled: assignments.assignmentCancelled,
    },
    continuesTrace: true,
    toView: assignmentView,
    onTransition: ({ name }) => transitions.inc({ to: name }),
  };
}
