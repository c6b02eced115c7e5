/**
 * Decides whether a CHORUS label may start agents. On Gitea's web page, every user who opens an issue can set labels. So a label is a
 * trigger only when a user with write access has set it.
 */
import { tasks } from '@whoosh/contracts';
import { type TimelineEvent } from '@whoosh/forge';
import { type RefusalReason } from '../../../repositories/access/domain/refusal.ts';
import { isChorusLabel } from '../../../repositories/domain/labels.ts';
import { labelEvents } from '../../../repositories/issues/domain/label-events.ts';
import { type Content, type TaskKind, kindOf } from '../../../tasks/domain/content.ts';
import { isFromBefore, type IssueText, type KnownText } from '../../../tasks/domain/issue-text.ts';
import { type Task } from '../../../tasks/domain/task.ts';
import { type RefusedTrigger, type Trigger, isNewTrigger } from '../../../tasks/domain/trigger.ts';

/** What the monitor knows of a task when it reads the issue again. */
export type TriggeredTask = Pick<Task, 'kind' | 'issueState' | 'removedAt' | 'triggerEntry'> & {
  readonly needsNoLabel?: boolean;
};

/** Whether the timeline must be read: for an issue that asks for new work, and for running work, whose label somebody may have set again. */
export function needsTriggerCheck(task: TriggeredTask | undefined, content: Content): boolean {
  if (content.issueState === 'closed' || content.kind === 'other') return false;
  return !isRunning(task, content) || (task.triggerEntry !== null && task.needsNoLabel !== true);
}

/** Whether the task already does what the issue asks for. */
export function isRunning(task: TriggeredTask | undefined, content: Content): task is TriggeredTask {
  return task?.issueState === 'open' && task.removedAt === null && task.kind === content.kind;
}

/**
 * Whether a reading shows running work as it is stored. Only a label that was set again, or a reopening, would be news then. The check
 * for trigger events finds both, because it reads the timeline after each change anyway.
 */
export function isUnchangedWork(
  task: (TriggeredTask & Pick<Task, 'contentRevision' | 'repository'>) | undefined,
  content: Content,
): boolean {
  const isSame = task?.contentRevision === content.contentRevision && task.repository === content.repository;
  return isSame && needsTriggerCheck(task, content) && isRunning(task, content);
}

/** Whether the timeline has no newer trigger than the one that running work follows. Then nobody's rights matter. */
export function isKnownTrigger(
  task: TriggeredTask | undefined,
  content: Content,
  timeline: readonly TimelineEvent[],
): boolean {
  if (!isRunning(task, content)) return false;
  const given = newestTrigger(content.kind, content.labels, timeline);
  return given === undefined || !isNewTrigger(task, { given });
}

/** The users whose rights decide: those who set the CHORUS labels, and the one who reopened the issue since. */
export function triggeringUsers(content: Content, timeline: readonly TimelineEvent[]): string[] {
  const events = content.labels.filter(isChorusLabel).flatMap((label) => labelEvents(label, timeline));
  return [...new Set(events.map(({ user }) => user).filter((user) => user !== null))];
}

/** @param refusals why a user may not start work; users without an entry may */
export function checkTrigger(
  content: Content,
  timeline: readonly TimelineEvent[],
  refusals: ReadonlyMap<string, RefusalReason>,
): Trigger {
  const refused: RefusedTrigger[] = [];
  const accepted = content.labels.filter((label) => {
    if (!isChorusLabel(label)) return true;
    const problem = refusalOf(label, timeline, refusals);
    if (problem === 'removed') return false;
    if (problem !== undefined) refused.push(problem);
    return problem === undefined;
  });
  const kind = kindOf({ ...content, labels: accepted });
  const given = newestTrigger(kind, accepted, timeline);
  return { kind, refused: kind === content.kind ? null : (refused[0] ?? null), ...(given && { given }) };
}

/** Refuses a trigger when the text may be newer than it. Only for issues whose author may not start work. */
export function checkText(
  trigger: Trigger,
  author: string,
  text: IssueText,
  known: KnownText | undefined,
): Trigger {
  const { given } = trigger;
  if (given === undefined || isFromBefore(text, known, given)) return trigger;
  const refused = { label: given.label, user: author, reason: 'text_changed', isReopening: false } as const;
  return { kind: 'other', refused };
}

function newestTrigger(
  kind: TaskKind,
  labels: readonly string[],
  timeline: readonly TimelineEvent[],
): Trigger['given'] {
  const triggers = labels
    .filter((label) => kind !== 'other' && tasks.hasLabel([tasks.TRIGGER_LABELS[kind]], label))
    .flatMap((label) => labelEvents(label, timeline).map(({ entry, at }) => ({ label, entry, at })));
  return triggers.toSorted((a, b) => a.entry - b.entry).at(-1);
}

/** `removed`: somebody has removed the label since the issue was read. The next reading shows it. */
function refusalOf(
  label: string,
  timeline: readonly TimelineEvent[],
  refusals: ReadonlyMap<string, RefusalReason>,
): RefusedTrigger | 'removed' | undefined {
  const triggers = labelEvents(label, timeline);
  if (triggers.length === 0) {
    const isRemoved = timeline.some((event) => event.type === 'label_removed' && event.label === label);
    return isRemoved ? 'removed' : { label, user: null, reason: 'unknown_user', isReopening: false };
  }
  for (const { type, user } of triggers) {
    const reason = user === null ? 'unknown_user' : refusals.get(user);
    if (reason !== undefined) return { label, user, reason, isReopening: type === 'reopened' };
  }
  return undefined;
}
