/**
 * Decides whether a CHORUS label may start agents. On Gitea's web page, every user who opens an issue can set
 * labels. So a label is a trigger only when a user with write access has set it.
 */
import { tasks } from '@whoosh/contracts';
import { type TimelineEvent } from '@whoosh/forge';
import { type Instant } from '@whoosh/stdx';
import { BRIEF_LABEL, isChorusLabel, WORK_LABEL } from '../../../repositories/domain/labels.ts';
import { type Content, type TaskKind } from '../../../tasks/domain/content.ts';
import { type Requester } from '../../../tasks/domain/requester.ts';
import { type Task } from '../../../tasks/domain/task.ts';
import { isFromBefore, type IssueText, type KnownText } from './issue-text.ts';

export type RefusalReason =
  /** The user has no write access to the repository. */
  | 'no_write_access'
  /** The user belongs to an organisation, and Gitea does not tell whether to a team with write access. */
  | 'unknown_access'
  /** The user whose token WHOOSH uses. */
  | 'own_user'
  /** A bot. */
  | 'bot'
  /** The timeline names no user: an imported issue, or a deleted account. */
  | 'unknown_user'
  /** The author of the issue has no write access, and may have edited the text after the trigger. */
  | 'text_changed';

export interface RefusedTrigger {
  readonly label: string;
  readonly user: string | null;
  readonly reason: RefusalReason;
  /** The label is a trigger, but this user has reopened the issue since. */
  readonly isReopening: boolean;
}

/** The work that an issue asks for, after the check of its labels. */
export interface Trigger {
  readonly kind: TaskKind;
  readonly refused: RefusedTrigger | null;
  /** An open pull request that closes the issue already. While there is one, no work starts. */
  readonly otherPullRequest?: number;
  /** The protected branches that WHOOSH may not push to, and among which its branch would be. */
  readonly protectedBranches?: string;
  /** Why the repository can get no pull request, and what to do. */
  readonly obstacle?: string;
  /** For the branch of the work or the plan. Missing in old histories. */
  readonly branchPrefix?: string;
  /** What people should know before the work, as Markdown. */
  readonly warning?: string;
  /** What triggers the work: the entry for the label, or for reopening the issue with it. */
  readonly given?: { readonly label: string; readonly entry: number; readonly at: Instant };
  /** Which open issues block the work, as Markdown. */
  readonly waiting?: string;
  /** Who asks for what. Missing in old histories. */
  readonly request?: tasks.TaskRequest;
  /** Set when a person has asked through the API. */
  readonly requester?: Requester;
  /** The branch of a person's pull request, which gets the commits. */
  readonly branch?: string;
  /** The text that belongs to the trigger. */
  readonly text?: IssueText;
}

/** The part of an issue that says which work it asks for. */
export interface TriggerFacts {
  readonly title: string;
  readonly labels: readonly string[];
}

/** A brief needs its label and "Design Brief" in the title. With both labels, the brief has priority. Case does not matter. */
export function kindOf({ title, labels }: TriggerFacts): TaskKind {
  if (tasks.hasLabel(labels, BRIEF_LABEL) && tasks.isBriefTitle(title)) return 'brief';
  return tasks.hasLabel(labels, WORK_LABEL) ? 'work' : 'other';
}

/** Also true for a request that is incomplete, so that its task can say what is missing. */
export function asksForWork({ kind, labels }: Content): boolean {
  return kind !== 'other' || labels.some(isChorusLabel);
}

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

/** Whether somebody has set the label, or reopened the issue, after the trigger that the task follows. */
export function isNewTrigger(
  { triggerEntry }: Pick<Task, 'triggerEntry'>,
  { given }: Pick<Trigger, 'given'>,
): boolean {
  return given !== undefined && triggerEntry !== null && given.entry > triggerEntry;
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
  const name = kind === 'brief' ? BRIEF_LABEL : WORK_LABEL;
  const triggers = labels
    .filter((label) => kind !== 'other' && tasks.hasLabel([name], label))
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

/** Who set the label that the issue has now, and who reopened the issue last after that. */
export function labelEvents(label: string, timeline: readonly TimelineEvent[]): TimelineEvent[] {
  // Gitea allows several labels with the same name, so only the id tells which one was removed.
  const setAt = new Map<number, number>();
  for (const [index, event] of timeline.entries()) {
    if (event.type === 'reopened' || event.label !== label) continue;
    if (event.type === 'label_set') setAt.set(event.labelId, index);
    else setAt.delete(event.labelId);
  }
  if (setAt.size === 0) return [];
  const newest = Math.max(...setAt.values());
  const reopened = timeline.slice(newest).findLast(({ type }) => type === 'reopened');
  return [timeline[newest], reopened].filter((event) => event !== undefined);
}
