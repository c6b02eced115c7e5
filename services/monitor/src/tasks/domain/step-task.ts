/**
 * The states of a task, as a pure function of the stored task and an input. The rules:
 *
 * - T1: Reading the same content twice changes nothing.
 * - T2: A reading that is older than the stored task changes nothing. A lower `updated_at` proves this only when another reading was stored
 *   meanwhile: somebody may have set Gitea's clock back.
 * - T3: Only the council or team of the current attempt changes the task.
 * - T4: Removing the label ends the work. Setting it again, replacing it, or reopening the issue starts a new attempt, also when both happen
 *   between two readings. An issue that could not be read for a while starts one too, unless its work was completed.
 * - T5: A label starts work only after the check of its trigger ({@link Trigger}).
 * - T6: A merged pull request completes the task. A closed issue without one cancels it, unless there was nothing to change.
 * - T7: Work that opens no pull request ends with its result, while its issue stays open. Only a new attempt continues it.
 * - T8: Work that another trigger event has started needs no label, and the label for a team does not change it. The check of trigger events decides
 *   when it stops or starts again.
 */
import { unreachable } from '@whoosh/stdx';
import { onTriggerEvent } from './task-trigger-event.ts';
import {
  onCouncil,
  onFinished,
  onPlan,
  onProject,
  onProviderWait,
  onTeam,
  onWork,
  onStuck,
} from './task-progress.ts';
import { onDeletion, onReading } from './task-reading.ts';
import { type Task, type TaskInput, type TaskStep } from './task.ts';

/** The next state with its event, or undefined when nothing changes. */
export function stepTask(task: Task | undefined, input: TaskInput): TaskStep | undefined {
  if (input.type === 'seen') return onReading(task, input);
  if (input.type === 'gesture') return onTriggerEvent(task, input);
  if (task === undefined) return undefined;
  switch (input.type) {
    case 'gone':
      return onDeletion(task, input);
    case 'council':
      return onCouncil(task, input);
    case 'team':
      return onTeam(task, input);
    case 'plan':
      return onPlan(task, input);
    case 'project':
      return onProject(task, input);
    case 'finished':
      return onFinished(task, input);
    case 'stuck':
      return onStuck(task, input);
    case 'provider_wait':
      return onProviderWait(task, input);
    case 'result':
    case 'pull_request':
    case 'feedback':
    case 'candidate':
      return onWork(task, input);
    default:
      return unreachable(input);
  }
}
