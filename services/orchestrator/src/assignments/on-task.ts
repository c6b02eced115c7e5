import { type CloudEvent, type tasks } from '@whoosh/contracts';
import { type EntityWriter } from '@whoosh/outbox/entities';
import { inboxEvent, type InboxHandler } from '@whoosh/outbox';
import { type Clock } from '@whoosh/stdx';
import { type AssignmentEntity } from './entity.ts';
import { type AssignmentStore } from './store.ts';

export interface TasksOptions {
  readonly assignments: AssignmentStore;
  readonly writer: EntityWriter;
  readonly types: AssignmentEntity;
  readonly clock: Clock;
}

export function isUnfinishedTask({ data }: CloudEvent): boolean {
  const { status, removed_at: removedAt } = data as tasks.TaskView;
  return status !== 'completed' && status !== 'cancelled' && removedAt === null;
}

/** Ends the assignments of a task that has ended. Without this, they would wait for an agent for ever. */
export function onTask({ assignments, writer, types, clock }: TasksOptions): InboxHandler {
  return async (message) => {
    const event = inboxEvent(message) as CloudEvent<tasks.TaskView>;
    if (isUnfinishedTask(event)) return;
    const { data: task } = event;
    const actor = { by: `task ${task.id}`, causationId: message.eventId };
    const reason = `the task is ${task.removed_at === null ? task.status : 'deleted'}`;
    const hasResult = task.status === 'completed';
    const input = { type: 'unwanted', at: clock.now(), reason, hasResult } as const;
    const open = await assignments.openOf({ taskId: task.id });
    if (open.length === 0) return;
    await writer.transaction(
      async (unit) => {
        for (const { id, seat } of open) {
          // An event of an earlier attempt can arrive late.
          if (seat === undefined || seat.attempt <= task.attempt)
            await unit.change(types.assignment, id, () => input, actor);
        }
      },
      { message },
    );
  };
}
