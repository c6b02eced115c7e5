import { type EntityWriter } from '@whoosh/entities';
import { type Clock } from '@whoosh/stdx';
import { FEEDBACK_CHARACTERS_MAX, type NewFeedback } from '../pull-requests/domain/feedback.ts';
import { type Task } from './domain/task.ts';
import { type TaskType } from './entity.ts';
import { type WorkStore } from './work-store.ts';

export interface StoreFeedbackDeps {
  readonly writer: EntityWriter;
  readonly taskType: TaskType;
  readonly work: WorkStore;
  readonly clock: Clock;
}

/** Gives feedback to the agents of an attempt. Known feedback is ignored. */
export async function storeFeedback(
  { writer, taskType, work, clock }: StoreFeedbackDeps,
  { id, attempt }: Pick<Task, 'id' | 'attempt'>,
  found: readonly NewFeedback[],
): Promise<void> {
  if (found.length === 0) return;
  const by = 'monitor';
  await writer.transaction(async (unit) => {
    const task = await taskType.lock(unit.trx, { id });
    if (task === undefined || task.work === null || task.attempt !== attempt) return;
    let { feedback } = task.work;
    for (const each of found) {
      const truncated = { ...each, body: each.body.slice(0, FEEDBACK_CHARACTERS_MAX) };
      if (await work.addFeedback(unit.trx, { taskId: id, attempt }, feedback + 1, truncated)) feedback += 1;
    }
    if (feedback === task.work.feedback) return;
    const input = { type: 'feedback', attempt, feedback, by, at: clock.now() } as const;
    await unit.change(taskType, { id }, () => input, { by });
  });
}
