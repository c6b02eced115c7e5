import { workRules } from '@whoosh/contracts/work-kinds';
import { canonicalJson } from '@whoosh/stdx';
import { type Service } from '../../base/service.ts';
import { type StatusComments } from '../comments/status-comments.ts';
import { hasNoAgents, type Task } from '../domain/task.ts';
import { endedWaitComment, waitComment } from '../domain/wait-text.ts';
import { type TaskType } from '../entity.ts';
import { summarize, type Wait } from './domain/wait.ts';
import * as waitStore from './store.ts';

export interface ChangeWaitsDeps extends Pick<Service, 'writer' | 'clock'> {
  readonly taskType: TaskType;
  readonly comments: StatusComments;
}

/** Stores the waits that `change` returns, with the task and the comments that show them. Drops those of work that has ended. */
export async function changeWaits(
  { writer, taskType, comments, clock }: ChangeWaitsDeps,
  taskId: string,
  change: (before: readonly Wait[], task: Task) => readonly Wait[],
): Promise<void> {
  await writer.transaction(async (unit) => {
    const task = await taskType.lock(unit.trx, { id: taskId });
    if (task === undefined) return;
    const at = clock.now();
    const before = await waitStore.ofTask(unit.trx, taskId);
    const after = change(before, task).filter(
      ({ attempt }) => attempt === task.attempt && !hasNoAgents(task),
    );
    await waitStore.replace(unit.trx, taskId, after);
    const input = { type: 'provider_wait', attempt: task.attempt, wait: summarize(after), at } as const;
    await unit.change(taskType, { id: taskId }, () => input, { by: 'monitor' });
    // The status comment of a brief shows the wait.
    if (task.number === null || workRules(task).leadsProject || task.brief !== undefined) return;
    for (const { attempt, round } of [...before, ...after]) {
      const isShared = (wait: Wait): boolean => wait.attempt === attempt && wait.round === round;
      const [former, present] = [summarize(before.filter(isShared)), summarize(after.filter(isShared))];
      if (canonicalJson(former) === canonicalJson(present)) continue;
      const comment = present ? waitComment(round, present) : former && endedWaitComment(round, former, at);
      await comments.ensureIn(unit, { taskId, attempt }, comment ?? undefined);
    }
  });
}
