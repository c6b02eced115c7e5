import { type HandlerOf } from '@whoosh/bus';
import { agents, CallError, seatIdOf, type work } from '@whoosh/contracts';
import { type Service } from '../../base/service.ts';
import { feedbackAfter } from '../../tasks/feedback-store.ts';

/** A running agent asks every few seconds, so this reads neither the text of the task nor Gitea. An agent reads only its own task. */
export function listFeedback({ bus, db }: Service): HandlerOf<typeof work.listFeedback> {
  return async ({ id, after }, { principal }) => {
    if (principal?.kind === 'agent') {
      const seatId = seatIdOf(principal);
      const seat = seatId === undefined ? undefined : await bus.call(agents.getSeat, { id: seatId });
      if (seat?.task_id !== id) throw new CallError('permission_denied', 'This agent works on another task.');
    }
    const task = await db.selectFrom('tasks').select('attempt').where('id', '=', id).executeTakeFirst();
    if (task === undefined) throw new CallError('not_found', `There is no task ${id}.`);
    return { items: await feedbackAfter(db, { taskId: id, attempt: task.attempt }, after) };
  };
}
