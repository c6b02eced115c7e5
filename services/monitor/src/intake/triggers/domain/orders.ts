/**
 * Decides whether a CHORUS label is an order to start agents. On Gitea's web page, every user who opens an issue can set
 * labels. So a label is an order only when a user with write access has set it.
 */
import { tasks } from '@whoosh/contracts';
import { type Instant } from '@whoosh/stdx';
import { kindOf, type Content, type TaskKind } from '../../../tasks/domain/content.ts';
import { isFromBefore, type IssueText, type KnownText } from './issue-text.ts';
import { BRIEF_LABEL, isChorusLabel, WORK_LABEL } from '../../../repositories/domain/labels.ts';
import { type Task } from '../../../tasks/domain/task.ts';

/** An entry of an issue's timeline that can be an order. `user` is null when the account was deleted. */
export type TimelineEvent = {
  /** Gitea's number of the entry. Later entries have higher ones. */
  readonly entry: number;
  /** Whole seconds. */
  readonly at: Instant;
} & (
  | {
      readonly type: 'label_set' | 'label_removed';
      readonly labelId: number;
      readonly label: string;
      readonly user: string | null;
    }
  | { readonly type: 'reopened'; readonly user: string | null }
);

export type RefusalReason =
  /** The user has no write access to the repository. */
  | 'no_write_access'
  /** The user belongs to an organisation, and Gitea does not tell whether to a team with write access. */
  | 'unknown_access'
  /** The user whose token WHOOSH uses. */
  | 'own_user'
  /** A bot. */
  | 'program'
  /** The timeline names no user: an imported issue, or a deleted account. */
  | 'unknown_user'
  /** The author of the issue has no write access, and may have edited the text after the order. */
  | 'text_changed';

export interface RefusedOrder {
  readonly label: string;
  readonly user: string | null;
  readonly reason: RefusalReason;
  /** The label is an order, but this user has reopened the issue since. */
  readonly isReopening: boolean;
}

/** The work that an issue asks for, after the check of its labels. */
export interface Order {
  readonly kind: TaskKind;
  readonly refused: RefusedOrder | null;
  /** An open pull request that closes the issue already. While there is one, no work starts. */
  readonly otherPullRequest?: number;
  /** The protected branches that WHOOSH may not push to, and among which its branch would be. */
  readonly protectedBranches?: string;
  /** What gives the order: the entry for the label, or for reopening the issue with it. */
  readonly given?: { readonly label: string; readonly entry: number; readonly at: Instant };
  /** The text that belongs to the order. */
  readonly text?: IssueText;
}

/** What the monitor knows of a task when it reads the issue again. */
export type OrderedTask = Pick<Task, 'kind' | 'issueState' | 'removedAt' | 'orderEntry'>;

/** Whether the timeline must be read: for an issue that asks for new work, and for running work, whose label somebody may have set again. */
export function needsOrderCheck(task: OrderedTask | undefined, content: Content): boolean {
  if (content.issueState === 'closed' || content.kind === 'other') return false;
  return !isRunning(task, content) || task.orderEntry !== null;
}

/** Whether the task already does what the issue asks for. */
export function isRunning(task: OrderedTask | undefined, content: Content): task is OrderedTask {
  return task?.issueState === 'open' && task.removedAt === null && task.kind === content.kind;
}

/** Whether the timeline has no newer order than the one that running work follows. Then nobody's rights matter. */
export function isKnownOrder(
  task: OrderedTask | undefined,
  content: Content,
  timeline: readonly TimelineEvent[],
): boolean {
  if (!isRunning(task, content)) return false;
  const given = newestOrder(content.kind, content.labels, timeline);
  return given === undefined || !isNewOrder(task, { given });
}

/** Whether somebody has set the label, or reopened the issue, after the order that the task follows. */
export function isNewOrder(
  { orderEntry }: Pick<Task, 'orderEntry'>,
  { given }: Pick<Order, 'given'>,
): boolean {
  return given !== undefined && orderEntry !== null && given.entry > orderEntry;
}

/** The users whose rights decide: those who set the CHORUS labels, and the one who reopened the issue since. */
export function orderingUsers(content: Content, timeline: readonly TimelineEvent[]): string[] {
  const events = content.labels.filter(isChorusLabel).flatMap((label) => ordersOf(label, timeline));
  return [...new Set(events.map(({ user }) => user).filter((user) => user !== null))];
}

/** @param refusals why a user may not give orders; users without an entry may */
export function checkOrder(
  content: Content,
  timeline: readonly TimelineEvent[],
  refusals: ReadonlyMap<string, RefusalReason>,
): Order {
  const refused: RefusedOrder[] = [];
  const accepted = content.labels.filter((label) => {
    if (!isChorusLabel(label)) return true;
    const problem = refusalOf(label, timeline, refusals);
    if (problem === 'removed') return false;
    if (problem !== undefined) refused.push(problem);
    return problem === undefined;
  });
  const kind = kindOf(content.title, accepted);
  const given = newestOrder(kind, accepted, timeline);
  return { kind, refused: kind === content.kind ? null : (refused[0] ?? null), ...(given && { given }) };
}

/** Refuses an order when the text may be newer than it. Only for issues whose author must not give orders. */
export function checkText(
  order: Order,
  author: string,
  text: IssueText,
  known: KnownText | undefined,
): Order {
  const { given } = order;
  if (given === undefined || isFromBefore(text, known, given)) return order;
  const refused = { label: given.label, user: author, reason: 'text_changed', isReopening: false } as const;
  return { kind: 'other', refused };
}

function newestOrder(
  kind: TaskKind,
  labels: readonly string[],
  timeline: readonly TimelineEvent[],
): Order['given'] {
  const name = kind === 'brief' ? BRIEF_LABEL : WORK_LABEL;
  const orders = labels
    .filter((label) => kind !== 'other' && tasks.hasLabel([name], label))
    .flatMap((label) => ordersOf(label, timeline).map(({ entry, at }) => ({ label, entry, at })));
  return orders.toSorted((a, b) => a.entry - b.entry).at(-1);
}

/** `removed`: somebody has removed the label since the issue was read. The next reading shows it. */
function refusalOf(
  label: string,
  timeline: readonly TimelineEvent[],
  refusals: ReadonlyMap<string, RefusalReason>,
): RefusedOrder | 'removed' | undefined {
  const orders = ordersOf(label, timeline);
  if (orders.length === 0) {
    const isRemoved = timeline.some((event) => event.type === 'label_removed' && event.label === label);
    return isRemoved ? 'removed' : { label, user: null, reason: 'unknown_user', isReopening: false };
  }
  for (const { type, user } of orders) {
    const reason = user === null ? 'unknown_user' : refusals.get(user);
    if (reason !== undefined) return { label, user, reason, isReopening: type === 'reopened' };
  }
  return undefined;
}

/** Who set the label that the issue has now, and who reopened the issue last after that. */
function ordersOf(label: string, timeline: readonly TimelineEvent[]): TimelineEvent[] {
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
