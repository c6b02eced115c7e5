/** What a reading of the issue changes: rules T1, T2, T4, T5 and T8 of `step-task.ts`. */
import { tasks } from '@whoosh/contracts';
import { workRules } from '@whoosh/contracts/work-kinds';
import { BRIEF_LABEL } from '../../repositories/domain/labels.ts';
import { isBlocked } from './blockers.ts';
import { type Content, type TaskKind } from './content.ts';
import { userOf } from './requester.ts';
import {
  changeTask,
  isOpenForWork,
  needsNoLabel,
  type Task,
  type TaskInput,
  type TaskStatus,
  type TaskStep,
} from './task.ts';
import { labelComment, reasonToStop } from './trigger-text.ts';
import { asksForWork, isNewTrigger, type Trigger } from './trigger.ts';
import { newWork } from './work.ts';

type Seen = Extract<TaskInput, { type: 'seen' }>;

export function onReading(task: Task | undefined, input: Seen): TaskStep | undefined {
  const step = task === undefined ? first(input) : again(task, input);
  return withReason(task, withWork(step, input.trigger), input);
}

function first({ content, trigger, step, newId, chorusLabelsOnly, by, at }: Seen): TaskStep | undefined {
  const isClosed = content.issueState === 'closed';
  // An issue that was closed before its first reading asks for nothing. After reopening, it is new.
  if (step === undefined && (isClosed || (chorusLabelsOnly && !asksForWork(content)))) return undefined;
  const status = isClosed ? 'cancelled' : 'open';
  const task = { ...newTask({ content, newId, at }, trigger), status, ...(step && { step }) } as const;
  return {
    task,
    event: tasks.taskOpened,
    change: { from: null, to: status, reason: `seen as ${step ? 'a step' : task.kind}`, by },
  };
}

export function newTask(
  { content, newId, at }: Pick<Seen, 'content' | 'newId' | 'at'>,
  trigger: Trigger | undefined,
): Task {
  return {
    ...content,
    kind: trigger?.kind ?? 'other',
    id: newId,
    status: 'open',
    attempt: 1,
    ...startedBy(trigger),
    councilId: null,
    assignedTeamId: null,
    notStarted: null,
    stuck: null,
    providerWait: null,
    providerWaitEndedAt: null,
    work: null,
    plan: null,
    removedAt: null,
    revision: 1,
    createdAt: at,
    updatedAt: at,
  };
}

/** Whether the issue has an earlier time than the stored task: the reading is older, or Gitea's clock was set back. */
export function hasEarlierTime(
  content: Pick<Content, 'sourceUpdatedAt'>,
  task: Pick<Task, 'sourceUpdatedAt'>,
): boolean {
  return (
    content.sourceUpdatedAt !== null &&
    task.sourceUpdatedAt !== null &&
    content.sourceUpdatedAt < task.sourceUpdatedAt
  );
}

function again(task: Task, { content, trigger, formerUpdatedAt, by, at }: Seen): TaskStep | undefined {
  if (hasEarlierTime(content, task) && formerUpdatedAt !== task.sourceUpdatedAt) return undefined;
  const kind = kindAfter(task, content, trigger);
  const isTriggeredAgain =
    kind === task.kind && trigger?.kind === kind && isNewTrigger(task, trigger) && !needsNoLabel(task);
  const isWaitChanged =
    kind === 'other' &&
    trigger !== undefined &&
    trigger.waiting !== (isBlocked(task) ? task.notStarted : undefined);
  const isUnchanged =
    !isTriggeredAgain &&
    !isWaitChanged &&
    content.contentRevision === task.contentRevision &&
    content.repository === task.repository &&
    kind === task.kind &&
    task.removedAt === null;
  if (isUnchanged) return undefined;
  const moved: Task = { ...task, ...content, kind, removedAt: null };
  const change = (next: Task, event: TaskStep['event'], reason: string) =>
    changeTask(task, next, event, reason, { by, at });

  if (content.issueState === 'closed') {
    return task.issueState === 'closed'
      ? change(moved, tasks.taskChanged, 'edited while closed')
      : change({ ...moved, status: endOf(task) }, tasks.taskClosed, 'the issue was closed');
  }
  const isNewlyTriggered = trigger !== undefined && isNewTrigger(task, trigger);
  if (task.removedAt !== null && task.status === 'completed' && !isNewlyTriggered) {
    const same = content.kind === task.kind ? { ...moved, kind: task.kind } : moved;
    return change(same, tasks.taskChanged, 'the issue can be read again');
  }
  if (task.issueState === 'closed' && isOpenForWork(task) && (trigger?.kind ?? 'other') === 'other')
    return change(moved, tasks.taskChanged, 'the issue was opened again');
  if (task.issueState === 'closed' || task.removedAt !== null) {
    return change(newAttempt(moved, trigger), tasks.taskReopened, 'the issue was opened again');
  }
  if (isTriggeredAgain)
    return change(newAttempt(moved, trigger), tasks.taskOpened, 'the label was set again');
  if (kind === 'other' && trigger?.waiting !== undefined)
    return change(
      { ...nextAttempt(task, undefined), ...content, kind },
      tasks.taskChanged,
      changedParts(task, content),
    );
  if (kind === task.kind) return change(moved, tasks.taskChanged, changedParts(task, content));
  if (kind === 'other') {
    const status = task.status === 'completed' ? 'completed' : 'cancelled';
    return change({ ...moved, status }, tasks.taskChanged, reasonToStop(task, content));
  }
  return change({ ...nextAttempt(task, trigger), ...content, kind }, tasks.taskOpened, `became ${kind}`);
}

/** The text of an attempt belongs to its first trigger, so only an attempt without one can take it. */
export function nextAttempt(task: Task, trigger: Trigger | undefined): Task {
  return isUnused(task) ? { ...task, ...startedBy(trigger) } : newAttempt(task, trigger);
}

export function isUnused({ kind, status, councilId, assignedTeamId }: Task): boolean {
  return kind === 'other' && status === 'open' && councilId === null && assignedTeamId === null;
}

/** The work that the task does after this reading. Without a checked trigger, nothing new starts. */
function kindAfter(task: Task, content: Content, trigger: Trigger | undefined): TaskKind {
  const isOpen = task.issueState === 'open' && task.removedAt === null;
  const isCouncilActive =
    workRules(task).needsCouncil &&
    (['in_progress', 'completed'].includes(task.status) || task.stuck !== null);
  // A new title does not stop an active council. Only a removed label or a closed issue does.
  if (isOpen && isCouncilActive && tasks.hasLabel(content.labels, BRIEF_LABEL)) return 'brief';
  const goesOn = task.removedAt === null && (isOpenForWork(task) || content.issueState === 'closed');
  if (needsNoLabel(task) && goesOn && !workRules(trigger).needsCouncil) return 'work';
  if (trigger !== undefined) return trigger.kind;
  if (content.kind === 'other') return 'other';
  if (content.issueState === 'closed') return task.kind;
  return isOpen && task.kind === content.kind ? task.kind : 'other';
}

export function onDeletion(task: Task, input: Extract<TaskInput, { type: 'gone' }>): TaskStep | undefined {
  if (task.removedAt !== null) return undefined;
  const status = task.status === 'completed' ? 'completed' : 'cancelled';
  const patch = { issueState: 'closed', status, removedAt: input.at } as const;
  return changeTask(task, patch, tasks.taskClosed, input.reason, input);
}

/** The status of a task whose issue was closed. */
function endOf({ status, work, plan }: Task): TaskStatus {
  const isDone = (work?.pullRequest ?? plan)?.state === 'merged' || work?.result?.outcome === 'no_change';
  return status === 'completed' || isDone ? 'completed' : 'cancelled';
}

function newAttempt(task: Task, trigger: Trigger | undefined): Task {
  const none = {
    councilId: null,
    assignedTeamId: null,
    work: null,
    plan: null,
    team: undefined,
    stuck: null,
    providerWait: null,
    queued: undefined,
  };
  const { brief: _brief, planRequest: _request, ...kept } = task;
  return { ...kept, ...none, attempt: task.attempt + 1, ...startedBy(trigger), status: 'open' };
}

function startedBy(trigger: Trigger | undefined): Pick<Task, 'triggerEntry' | 'branchPrefix' | 'requester'> {
  const requester = trigger?.requester ?? userOf(trigger?.request);
  return { triggerEntry: trigger?.given?.entry ?? null, branchPrefix: trigger?.branchPrefix, requester };
}

/** A new trigger for a team begins the work of this attempt, with the issue's present title. */
function withWork(step: TaskStep | undefined, trigger: Trigger | undefined): TaskStep | undefined {
  if (step === undefined) return undefined;
  const { task } = step;
  if (task.kind !== 'work' || task.work !== null || task.issueState === 'closed') return step;
  return {
    ...step,
    task: { ...task, work: newWork(task, task.attempt, trigger) ?? null },
  };
}

/** Adds why the issue starts no work. A reading without a check of its label repeats the known reason. */
function withReason(
  before: Task | undefined,
  step: TaskStep | undefined,
  { trigger }: Seen,
): TaskStep | undefined {
  if (step === undefined) return undefined;
  const { task } = step;
  const known = trigger === undefined && hasSameTrigger(before, task) ? before.notStarted : null;
  const waiting = task.kind === 'other' ? trigger?.waiting : undefined;
  const refusal = labelComment(before, task, trigger)?.body;
  const notStarted = waiting ?? refusal ?? known;
  const staysBlocked = refusal === undefined && known !== null && isBlocked(before);
  const isNew = notStarted !== null && notStarted !== before?.notStarted && task.status === 'open';
  return {
    ...(isNew ? explained(step, notStarted) : step),
    task: { ...task, notStarted, isBlocked: waiting !== undefined || staysBlocked },
  };
}

/** The history is plain text. */
export function plainReason(markdown: string): string {
  return markdown.replace(/^\*\*(.+?)\*\*/, '$1');
}

export function explained(step: TaskStep, notStarted: string): TaskStep {
  return { ...step, code: 'not_started', change: { ...step.change, reason: plainReason(notStarted) } };
}

function hasSameTrigger(before: Task | undefined, { kind, issueState, labels, title }: Task): before is Task {
  if (before === undefined || kind !== 'other' || issueState === 'closed') return false;
  return before.title === title && before.labels.join('\n') === labels.join('\n');
}

function changedParts(task: Task, content: Content): string {
  const parts = [
    content.title !== task.title && 'title',
    content.bodySha256 !== task.bodySha256 && 'body',
    content.labels.join('\n') !== task.labels.join('\n') && 'labels',
    content.assignees.join('\n') !== task.assignees.join('\n') && 'assignees',
    content.repository !== task.repository && 'repository name',
  ].filter((part) => part !== false);
  return `changed: ${parts.join(', ') || 'nothing visible'}`;
}
