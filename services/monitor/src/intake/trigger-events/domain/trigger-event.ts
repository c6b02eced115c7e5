/** Finds what people have asked of WHOOSH on an issue or pull request. Their rights are checked afterwards. */
import { tasks } from '@whoosh/contracts';
import { type Activity, type Issue, type LineComment, type Timeline, type User } from '@whoosh/forge';
import { type Instant } from '@whoosh/stdx';
import { hasMarker } from '../../../base/domain/marker.ts';
import { isChorusLabel, WORK_LABEL } from '../../../repositories/domain/labels.ts';

export type TriggerEventKind = tasks.TaskRequest['gesture'];

/** The entry of a mention in the text of the issue, which has none in the timeline. */
export const TEXT_ENTRY = 0;

export interface UserComment {
  readonly kind: 'text' | 'comment' | 'review' | 'line_comment';
  /** The id of the comment. */
  readonly id: number;
  /** The id by which feedback knows it. */
  readonly sourceId: number;
  readonly author: User | null;
  readonly body: string;
  /** `path:line` of a comment on a line. */
  readonly place?: string;
  readonly isEdited: boolean;
}

export interface TriggerEvent {
  readonly kind: TriggerEventKind;
  readonly entry: number;
  readonly at: Instant;
  /** Null for a deleted account. */
  readonly user: string | null;
  /** The texts of a mention. A review counts as one trigger event together with its comments on lines. */
  readonly userComments: readonly UserComment[];
  /** The comments on the same line that a reply follows. */
  readonly thread?: readonly UserComment[];
}

export interface TriggerEventFacts {
  readonly issue: Issue;
  readonly timeline: Timeline;
  /** The comments on lines by the id of their review. Only submitted reviews have an entry. */
  readonly reviews: ReadonlyMap<number, readonly LineComment[]>;
  readonly names: readonly string[];
  /** Undefined when the token belongs to a person. Then assignments and review requests mean that person. */
  readonly bot: User | undefined;
  /** The second user, who writes the reviews of agents. */
  readonly reviewer: User | undefined;
}

/** Whether the timeline is worth reading. Most issues that change have nothing that could be a trigger event. */
export function mayHaveTriggerEvents({ pullRequest, commentCount, assignees, labels, body }: Issue): boolean {
  const hasSign = commentCount > 0 || assignees.length > 0 || body.includes('@');
  return hasSign || pullRequest !== null || labels.some(isChorusLabel);
}

/** The trigger events that nobody has taken back, oldest first. A mention is only a candidate: it can be in a quote or in code. */
export function findTriggerEvents(facts: TriggerEventFacts): TriggerEvent[] {
  const names = facts.names.map((name) => `@${name.toLowerCase()}`);
  const isCandidate = ({ body }: UserComment): boolean =>
    !hasMarker(body) && body.includes('@') && names.some((name) => body.toLowerCase().includes(name));
  const mentions = [...ofText(facts), ...ofComments(facts), ...ofReviews(facts)];
  const standing = switches(facts).filter(
    (each, _, all) => each.isOn && !all.some(({ key, entry }) => key === each.key && entry > each.entry),
  );
  return [
    ...mentions.filter(({ userComments }) => userComments.some(isCandidate)),
    ...standing.map(({ kind, entry, at, user }) => ({ kind, entry, at, user, userComments: [] })),
  ].toSorted((a, b) => a.entry - b.entry);
}

/** The entry with which somebody last took back a trigger event of this kind. 0 without one. */
export function lastWithdrawal(facts: TriggerEventFacts, kind: TriggerEventKind): number {
  return switches(facts).findLast((each) => each.kind === kind && !each.isOn)?.entry ?? 0;
}

/** A trigger event that can be taken back, or its withdrawal. Of those with the same key, the newest counts. */
interface Switch extends Omit<TriggerEvent, 'userComments'> {
  readonly key: string;
  readonly isOn: boolean;
}

function switches({ issue, timeline: { events, activity }, bot, reviewer }: TriggerEventFacts): Switch[] {
  const found: Switch[] = [];
  for (const event of events) {
    if (event.type === 'reopened') continue;
    const isWork = tasks.hasLabel([event.label], WORK_LABEL);
    if (!isWork && (issue.pullRequest !== null || !isChorusLabel(event.label))) continue;
    found.push({ ...event, kind: 'label', key: `label ${event.labelId}`, isOn: event.type === 'label_set' });
  }
  for (const each of activity) {
    if (bot === undefined || !('target' in each)) continue;
    const { type, target } = each;
    const kind = type === 'assigned' || type === 'unassigned' ? 'assignment' : 'review_request';
    if (target.id !== bot.id && (kind === 'assignment' || target.id !== reviewer?.id)) continue;
    // WHOOSH removes the request when it has reviewed. A person can have made it meanwhile, for a further review.
    if (type === 'review_request_removed' && each.user?.id === target.id) continue;
    const isOn = type === 'assigned' || type === 'review_requested';
    found.push({ ...commonOf(each), kind, key: `${kind} ${target.id}`, isOn });
  }
  return found.toSorted((a, b) => a.entry - b.entry);
}

function commonOf({ entry, at, user }: Pick<Activity, 'entry' | 'at' | 'user'>) {
  return { kind: 'mention', entry, at, user: user?.login ?? null } as const;
}

function ofText({ issue: { author, body, createdAt } }: TriggerEventFacts): TriggerEvent[] {
  if (createdAt === null) return [];
  const comment: UserComment = {
    kind: 'text',
    id: TEXT_ENTRY,
    sourceId: TEXT_ENTRY,
    author,
    body,
    isEdited: false,
  };
  return [{ ...commonOf({ entry: TEXT_ENTRY, at: createdAt, user: author }), userComments: [comment] }];
}

function ofComments({ timeline }: TriggerEventFacts): TriggerEvent[] {
  return timeline.activity.flatMap((each) =>
    each.type === 'comment' ? [{ ...commonOf(each), userComments: [userCommentOf(each)] }] : [],
  );
}

function userCommentOf(written: Extract<Activity, { body: string }>): UserComment {
  const { type: kind, entry: id, user: author, body, at, updatedAt } = written;
  const sourceId = written.type === 'review' ? written.reviewId : id;
  return { kind, id, sourceId, author, body, isEdited: updatedAt > at };
}

/** Gitea stores a reply under the review that began its thread, so its author and its time can differ. */
function ofReviews({ timeline, reviews }: TriggerEventFacts): TriggerEvent[] {
  const all = [...reviews.values()].flat().toSorted((a, b) => a.id - b.id);
  const before = (lines: readonly LineComment[]): UserComment[] =>
    all
      .filter((other) => !lines.includes(other) && lines.some((line) => isEarlierInThread(other, line)))
      .map((other) => lineComment(other, other.createdAt));
  return [...reviews].flatMap(([id, lines]) => {
    const review = timeline.activity.findLast((each) => each.type === 'review' && each.reviewId === id);
    if (review?.type !== 'review') return [];
    const own = lines.filter((line) => line.id < review.entry && line.author?.id === review.user?.id);
    const userComments = [userCommentOf(review), ...own.map((line) => lineComment(line, review.at))];
    const replies = lines
      .filter((line) => !own.includes(line))
      .map((line) => ({
        ...commonOf({ entry: line.id, at: line.createdAt, user: line.author }),
        userComments: [lineComment(line, line.createdAt)],
        thread: before([line]),
      }));
    return [{ ...commonOf(review), userComments, thread: before(own) }, ...replies];
  });
}

function isEarlierInThread(other: LineComment, { id, path, side, line }: LineComment): boolean {
  return other.id < id && other.path === path && other.side === side && other.line === line;
}

/** @param publishedAt its author may edit it until then */
function lineComment(
  { id, author, body, path, line, updatedAt }: LineComment,
  publishedAt: Instant,
): UserComment {
  const place = line === null ? path : `${path}:${line}`;
  return { kind: 'line_comment', id, sourceId: id, author, body, place, isEdited: updatedAt > publishedAt };
}
