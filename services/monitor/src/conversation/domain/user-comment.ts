/** Which comments and reviews of people with write access reach the agent. */
import { type work } from '@whoosh/contracts';
import { type User, type Verdict, type LineComment } from '@whoosh/forge';
import { type Instant, isoTime, sha256Hex, truncateAfter, visibleMarkdown } from '@whoosh/stdx';
import { type NewFeedback } from '../../tasks/domain/feedback.ts';
import { addressesOthers, isOnlyPraise, mentions, ownWords, pointsBack } from './own-words.ts';

/** A comment, the text of a review, or a comment on a line. Times are by Gitea's clock. */
export interface UserComment {
  readonly kind: 'review' | 'line_comment' | 'comment';
  readonly id: number;
  /** Its place in the timeline. A comment on a line that was submitted with a review has the place of the review. */
  readonly entry: number;
  /** The issue or pull request. */
  readonly number: number;
  readonly author: User;
  /** WHOOSH has written it. */
  readonly isOwn: boolean;
  readonly body: string;
  readonly path: string | null;
  readonly line: number | null;
  /** For a comment on a line. */
  readonly place?: Pick<LineComment, 'side' | 'lineText'>;
  /** The same for all comments that answer each other. Null for a review. */
  readonly thread: string | null;
  /** The verdict of the review that it was submitted with. */
  readonly verdict?: Verdict;
  /** For a review: whether it has comments on lines. */
  readonly hasLines?: boolean;
  /** Undefined when they need a request of their own. */
  readonly attachments?: readonly work.Attachment[];
  readonly createdAt: Instant;
  readonly updatedAt: Instant;
}

/** The state of the work. Times are by Gitea's clock. */
export interface Context {
  /** The names to which WHOOSH answers. */
  readonly names: readonly string[];
  /** When the pull request became ready, or the work ended without one. Infinity while the work is under way. */
  readonly idleSince: Instant;
  /** When the agent has asked what it still does not know. */
  readonly askedAt: Instant | undefined;
}

/** What is stored of a comment that was judged. */
export interface Judged {
  readonly sha256: string;
  /** How many versions of it the agent has got. */
  readonly versions: number;
}

/** `thanks` gets a reaction, and starts no round. */
export type Judgement = 'feedback' | 'thanks' | 'ignored';

/** Gitea's times have whole seconds. */
const SECOND_MS = 1_000;
const EARLIER_CHARACTERS_MAX = 2_000;
const LINE_CHARACTERS_MAX = 300;
const EDIT_NOTE = '[The author has edited this comment. This text replaces the earlier one.]';

/** In the order of the timeline. The text of a review comes before its comments on lines. */
export function inOrder(comments: readonly UserComment[]): UserComment[] {
  return comments.toSorted(
    (a, b) => a.entry - b.entry || Number(b.kind === 'review') - Number(a.kind === 'review') || a.id - b.id,
  );
}

/** The id that takes reactions and attachments. */
export function commentIdOf({ kind, id, entry }: UserComment): number {
  return kind === 'review' ? entry : id;
}

export function digestOf({ body, attachments = [] }: Pick<UserComment, 'body' | 'attachments'>): string {
  return sha256Hex(JSON.stringify([body, attachments.map(({ id }) => id)]));
}

/**
 * @param before its judgement before an edit
 * @param isReply whether its thread on a line has an earlier comment
 */
export function judgeComment(
  comment: UserComment,
  { names, idleSince, askedAt }: Context,
  { before, isReply = false }: { readonly before?: Judged | undefined; readonly isReply?: boolean } = {},
): Judgement {
  const { kind, body, verdict, hasLines = false, attachments = [] } = comment;
  const at = before === undefined ? comment.createdAt : comment.updatedAt;
  const isUnderWay = at + SECOND_MS <= idleSince;
  const isAnswer = askedAt !== undefined && at + SECOND_MS > askedAt;
  // Correcting a typo in a comment that is answered must not cost a round.
  if (before !== undefined && before.versions > 0) return isUnderWay || isAnswer ? 'feedback' : 'ignored';
  const words = ownWords(body);
  if (words === '' && attachments.length === 0)
    return verdict === 'changes_requested' && body.trim() !== '' ? 'feedback' : 'ignored';
  if (verdict === 'changes_requested') return 'feedback';
  const isPraise = attachments.length === 0 && isOnlyPraise(words, isReply || isAnswer);
  if (mentions(body, names)) return isPraise && !isAnswer ? 'thanks' : 'feedback';
  if (addressesOthers(words)) return 'ignored';
  if (isAnswer) return 'feedback';
  if (isPraise) return 'ignored';
  return isUnderWay || hasLines || (kind === 'line_comment' && before === undefined) ? 'feedback' : 'ignored';
}

/** Whether the release before this rule would have given it to the agent. Its other comments start no round after an upgrade. */
export function countedBeforeUpgrade(
  { body, verdict, createdAt }: UserComment,
  { names, askedAt }: Context,
): boolean {
  if (verdict === 'changes_requested') return true;
  const isAnswer = askedAt !== undefined && createdAt + SECOND_MS > askedAt;
  return verdict !== 'approved' && (isAnswer || mentions(body, names));
}

/** Whether the agent needs the earlier comments of the thread to understand this one. */
export function needsThread({ kind, body }: UserComment): boolean {
  return kind === 'line_comment' || (kind === 'comment' && pointsBack(ownWords(body)));
}

/**
 * @param versions how many versions of it the agent has got before
 * @param earlier the comments that it answers, oldest first
 */
export function feedbackOf(
  { kind, id, author, body, path, line, place, attachments = [], createdAt, updatedAt }: UserComment,
  versions: number,
  earlier: readonly UserComment[],
): NewFeedback {
  const parts = [
    ...(versions > 0 ? [EDIT_NOTE] : []),
    ...earlier.map(quoteEarlierComment),
    visibleMarkdown(body),
    ...(place === undefined ? [] : describeLine(place, line)),
  ];
  return {
    kind,
    sourceId: versions === 0 ? String(id) : `${id}:${versions}`,
    author: author.login,
    body: parts.join('\n\n'),
    path,
    line,
    attachments: attachments.map(({ id: file, name, bytes }) => ({ id: file, name, bytes })),
    createdAt: isoTime(versions === 0 ? createdAt : updatedAt),
  };
}

/** The number alone can name another line: one of the base, or one that later commits have moved. */
function describeLine({ side, lineText }: NonNullable<UserComment['place']>, line: number | null): string[] {
  const text =
    lineText === null ? '' : `: ${JSON.stringify(lineText.slice(0, LINE_CHARACTERS_MAX).toWellFormed())}`;
  if (side === 'old')
    return [
      `[This is about line ${line} of the base, on the old side of the diff, which shows removed lines${text}]`,
    ];
  return text === '' ? [] : [`[This is about the line${text}]`];
}

/** The text of a feedback without the note about its line. */
export function withoutLineNote(body: string): string {
  return body.replace(/\n\n\[This is about .*\]$/, '');
}

/** The text of a feedback as its author has written it, without what {@link feedbackOf} adds for the agent. */
export function withoutNotes(body: string): string {
  const start = body.startsWith(EDIT_NOTE) ? `${EDIT_NOTE}\n\n`.length : 0;
  return withoutLineNote(body.slice(start)).replace(/^(?:> [^\n]+ wrote before:\n(?:>[^\n]*\n)*\n)+/, '');
}

/** For a quote of a feedback: also without what its author quotes at its beginning. */
export function authorsWords(body: string): string {
  const lines = withoutNotes(body).split('\n');
  const start = lines.findIndex((line) => line.trim() !== '' && !line.startsWith('>'));
  return start < 0 ? '' : lines.slice(start).join('\n');
}

function quoteEarlierComment({ author, isOwn, body }: UserComment): string {
  const shown = truncateAfter(visibleMarkdown(body).trim(), EARLIER_CHARACTERS_MAX);
  return `${isOwn ? 'An agent' : author.login} wrote before:\n${shown.toWellFormed()}`.replaceAll(
    /^/gm,
    '> ',
  );
}
