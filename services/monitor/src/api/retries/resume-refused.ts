/** After an administrator has raised a budget or changed a key or the agent, the work that was stopped by them goes on. */
import { type HandlerOf } from '@whoosh/bus';
import { settings } from '@whoosh/contracts';
import { isoTime } from '@whoosh/stdx';
import { stateReason } from '../../tasks/domain/task-state.ts';
import { hasEnded } from '../../tasks/domain/task.ts';
import { type Shared } from '../../tasks/shared.ts';
import { addFeedbackIn } from '../../tasks/store-feedback.ts';
import * as workStore from '../../tasks/work-store.ts';

const DAY_MS = 86_400_000;
const TASKS_MAX = 200;
const GO_ON =
  'A budget or the model provider had stopped this work. An administrator has changed the settings. Finish the work.';

/** A project resumes the steps that its own budget has stopped. */
export function resumeRefused(deps: Shared): HandlerOf<typeof settings.resumeTasks> {
  const { db, writer, taskType, clock } = deps;
  return async () => {
    const now = clock.now();
    const failed = await db
      .selectFrom('tasks')
      .select('id')
      .where('state', '=', 'failed')
      .where('status', '=', 'in_review')
      .where('updated_at', '>', new Date(now - settings.RESUMED_DAYS_MAX * DAY_MS))
      .orderBy('updated_at', 'desc')
      .limit(TASKS_MAX)
      .execute();
    let count = 0;
    for (const { id } of failed)
      await writer.transaction(async (unit) => {
        const task = await taskType.lock(unit.trx, { id });
        const { result, feedback = 0 } = task?.work ?? {};
        if (
          task === undefined ||
          hasEnded(task) ||
          stateReason(task) !== 'round_failed' ||
          result?.cause !== 'model'
        )
          return;
        const note = {
          kind: 'comment',
          sourceId: `settings-${result.round}`,
          author: null,
          body: GO_ON,
        } as const;
        const newest = await addFeedbackIn(unit, deps, task, [
          { ...note, path: null, line: null, createdAt: isoTime(now) },
        ]);
        await workStore.dueNow(unit.trx, { taskId: id, attempt: task.attempt }, now);
        if (newest > feedback) count += 1;
      });
    return { count };
  };
}
