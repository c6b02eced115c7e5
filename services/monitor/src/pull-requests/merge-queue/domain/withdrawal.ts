/** Whether a person has just stopped the work. The task learns that only with the next poll, which can be too late for a merge. */
import { tasks } from '@whoosh/contracts';
import { type Issue, type Timeline } from '@whoosh/forge';
import { needsNoLabel, type Task } from '../../../tasks/domain/task.ts';

interface Trigger {
  readonly task: Pick<Task, 'kind' | 'work' | 'triggerEntry'>;
  readonly issue: Pick<Issue, 'state' | 'labels' | 'assignees'> | undefined;
  readonly events: Timeline['events'];
  /** The user of WHOOSH. */
  readonly login: string | undefined;
}

/** The text can follow the word "because". */
export function findWithdrawal({ task, issue, events, login }: Trigger): string | undefined {
  if (issue?.state !== 'open') return 'its issue was closed or deleted';
  const hasLabel = tasks.hasLabel(issue.labels, tasks.WORK_LABEL);
  if (needsNoLabel(task)) {
    const isUnassigned =
      task.work?.request?.gesture === 'assignment' && login !== undefined && !issue.assignees.includes(login);
    return isUnassigned && !hasLabel ? 'WHOOSH was unassigned' : undefined;
  }
  const later = events.filter(
    (event) =>
      event.entry > (task.triggerEntry ?? Infinity) &&
      'label' in event &&
      tasks.hasLabel([event.label], tasks.WORK_LABEL),
  );
  // Setting it again starts a new attempt.
  const isSetAgain = later.at(-1)?.type === 'label_set' && later.some(({ type }) => type === 'label_removed');
  return hasLabel && !isSetAgain ? undefined : 'the label was removed';
}
