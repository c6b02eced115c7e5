import { type UnitOfWork } from '@whoosh/outbox/entities';
import { type Service } from '../base/service.ts';
import { type NewFeedback } from './domain/feedback.ts';
import { type Task } from './domain/task.ts';
import { type TaskType } from './entity.ts';
import { addFeedback } from './feedback-store.ts';

export interface StoreFeedbackDeps extends Pick<Service, 'writer' | 'clock'> {
  readonly taskType: TaskType;
}

/** Gives feedback to the agents of an attempt. Known feedback is ignored. */
export async function storeFeedback(
  deps: StoreFeedbackDeps,
  { id, attempt }: Pick<Task, 'id' | 'attempt'>,
  found: readonly NewFeedback[],
): Promise<void> {
  if (found.length === 0) return;
  await deps.writer.transaction(async (unit) => {
    const task = await deps.taskType.lock(unit.trx, { id });
    if (task?.attempt === attempt) await addFeedbackIn(unit, deps, task, found);
  });
}

/** As {@link storeFeedback}, for a task that the caller has locked. Returns the number of the newest feedback. */
export async function addFeedbackIn(
  unit: UnitOfWork,
  { taskType, clock }: Pick<StoreFeedbackDeps, 'taskType' | 'clock'>,
  { id, attempt, work }: Task,
  found: readonly NewFeedback[],
): Promise<number> {
  if (work === null) return 0;
  let { feedback } = work;
  for (const each of found) {
    if (await addFeedback(unit.trx, { taskId: id, attempt }, feedback + 1, each)) feedback += 1;
  }
  if (feedback === work.feedback) return feedback;
  const by = 'monitor';
  const input = { type: 'feedback', attempt, feedback, by, at: clock.now() } as const;
  await unit.change(taskType, { id }, () => input, { by });
  return feedback;
}
