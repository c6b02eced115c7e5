/** What agents read besides the issue's text: comments of users with write access, and files. Both are from before the attempt. */
import { work } from '@whoosh/contracts';
import { type Instant, isoTime, truncateUtf8 } from '@whoosh/stdx';
import { hasMarker } from '../../comments/domain/status-comment.ts';

export interface DatedFile extends work.Attachment {
  readonly at: Instant;
}

export interface DatedComment {
  /** Null when the account was deleted. */
  readonly author: string | null;
  readonly body: string;
  readonly at: Instant;
  readonly files: readonly DatedFile[];
}

export interface IssueContext {
  readonly comments: readonly work.IssueComment[];
  readonly attachments: readonly work.Attachment[];
  /** Stored with them, so that every commit of an attempt has the same author. An earlier version has not stored it. */
  readonly git?: work.GitFacts;
}

/** Of more authors, only those of the newest comments are checked, because each check can need a request. */
const CHECKED_AUTHORS_MAX = 100;

/** The comments whose authors must be checked, oldest first. */
export function earlierComments(comments: readonly DatedComment[], beganAt: Instant): DatedComment[] {
  const earlier = comments.filter(({ body, at }) => at <= beganAt && !hasMarker(body));
  const authors = [...new Set(earlier.map(({ author }) => author).toReversed())].slice(
    0,
    CHECKED_AUTHORS_MAX,
  );
  return earlier.filter(({ author }) => authors.includes(author));
}

/**
 * @param files of the issue, when the attempt began
 * @param writers the users with write access among the authors
 */
export function issueContext(
  files: readonly work.Attachment[],
  comments: readonly DatedComment[],
  writers: ReadonlySet<string>,
  beganAt: Instant,
): IssueContext {
  const relevant = comments
    .flatMap(({ author, ...comment }) =>
      author !== null && writers.has(author) ? [{ author, ...comment }] : [],
    )
    .slice(-work.ISSUE_COMMENTS_MAX);
  return {
    comments: relevant.map(({ author, body, at }) => ({
      author,
      body: truncate(body),
      created_at: isoTime(at),
    })),
    attachments: [...files, ...relevant.flatMap((comment) => comment.files.filter(({ at }) => at <= beganAt))]
      .slice(0, work.ATTACHMENTS_MAX)
      .map(({ id, name, bytes }) => ({ id, name, bytes })),
  };
}

function truncate(body: string): string {
  const { text, truncated } = truncateUtf8(body, work.ISSUE_COMMENT_BYTES_MAX);
  return truncated ? `${text}\n[The rest of this comment is not shown]` : text;
}
