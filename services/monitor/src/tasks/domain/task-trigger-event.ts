/** What an assignment, a mention, a review request or a retry changes: rule T8 of `step-task.ts`. */
import { tasks } from '@whoosh/contracts';
import { explained, newTask, nextAttempt, isUnused } from './task-reading.ts';
import { changeTask, type TriggerEventInput, type Task, type TaskStep } from './task.ts';
import { newWork } from './work.ts';

export function onTriggerEvent(task: Task | undefined, input: TriggerEventInput): TaskStep | undefined {
  switch (input.action) {
    case 'start': {
      const { trigger } = input;
      const next = begin(task, input, { kind: trigger.kind, notStarted: null });
      const work = trigger.kind === 'work' ? (newWork(next, next.attempt, trigger) ?? null) : null;
      const { gesture: kind = 'label', by, upkeep } = trigger.request ?? {};
      const { requester } = trigger;
      const cause = upkeep ? `upkeep: ${upkeep.source}` : `${kind.replace('_', ' ')} by ${by}`;
      const reason = requester?.isRetry ? `retry by ${requester.name}` : cause;
      return step(task, { ...next, work }, reason, input);
    }
    case 'wait': {
      const { reason: notStarted } = input;
      if (notStarted === (task?.notStarted ?? null)) return undefined;
      if (notStarted === null)
        return task && step(task, { ...task, notStarted, isBlocked: false }, 'it waits no more', input);
      return explained(step(task, begin(task, input, { kind: 'other', notStarted }), '', input), notStarted);
    }
    case 'report': {
      const { reason: notStarted } = input;
      if (task && (!isUnused(task) || task.notStarted !== null)) return undefined;
      return explained(
        step(task, { ...(task ?? newTask(input, undefined)), notStarted }, '', input),
        notStarted,
      );
    }
    case 'stop':
      return task && step(task, { ...task, kind: 'other', status: 'cancelled' }, input.reason, input);
  }
}

function begin(
  task: Task | undefined,
  input: TriggerEventInput,
  patch: Pick<Task, 'kind' | 'notStarted'>,
): Task {
  const trigger = input.action === 'start' ? input.trigger : undefined;
  const next =
    task === undefined
      ? newTask(input, trigger)
      : { ...nextAttempt(task, trigger), ...input.content, removedAt: null };
  return { ...next, ...patch, isBlocked: patch.notStarted !== null };
}

function step(before: Task | undefined, task: Task, reason: string, input: TriggerEventInput): TaskStep {
  if (before === undefined)
    return { task, event: tasks.taskOpened, change: { from: null, to: task.status, reason, by: input.by } };
  const event = input.action === 'start' ? tasks.taskOpened : tasks.taskChanged;
  return changeTask(before, task, event, reason, input);
}
