/** What the agents of a new attempt read about an earlier one. */
import { type work } from '@whoosh/contracts';
import { secretsIn, truncateUtf8, visibleMarkdown } from '@whoosh/stdx';
import { type UserComment } from './user-comment.ts';

export const EARLIER_ATTEMPTS_MAX = 3;
/** The limit for a summary, and for each comment. */
const TEXT_BYTES_MAX = 4 * 1024;
const COMMENTS_BYTES_MAX = 12 * 1024;
const DIFF_BYTES_MAX = 32 * 1024;

export interface StoredAttempt {
  readonly attempt: number;
  readonly head: string | null;
  readonly pull: number | null;
  readonly isMerged: boolean;
  /** Oldest first. */
  readonly results: readonly {
    readonly outcome: string;
    readonly summary: string;
    readonly description: string | null;
  }[];
}

export interface Remark extends Pick<UserComment, 'body' | 'path' | 'line' | 'createdAt'> {
  readonly author: string;
}

export interface AttemptFacts extends StoredAttempt {
  /** The comments and reviews of users with write access. */
  readonly remarks: readonly Remark[];
  readonly diff: string | undefined;
  /** Whether Gitea has returned its pull request. */
  readonly isRead: boolean;
}

/** @param tokens of this installation. A pull request can have been closed because it contains one */
export function describeAttempt(facts: AttemptFacts, tokens: readonly string[]): work.EarlierAttempt {
  const { attempt, results, diff } = facts;
  const done = results.filter(({ outcome }) => outcome === 'done');
  const summary = done.findLast(({ description }) => description)?.description ?? done[0]?.summary;
  const last = results.at(-1);
  const hasDiff = diff !== undefined && diff !== '' && secretsIn(diff, tokens).length === 0;
  const parts = [
    endOf(facts),
    summary && `## What its agent said\n\n${truncateWithNotice(summary, TEXT_BYTES_MAX)}`,
    last?.outcome === 'failed' &&
      `## Why its last round failed\n\n${truncateWithNotice(last.summary, TEXT_BYTES_MAX)}`,
    ...newestRemarks(facts.remarks),
  ];
  const text = parts.filter(Boolean).join('\n\n');
  return { attempt, text, ...(hasDiff && { diff: truncateWithNotice(diff, DIFF_BYTES_MAX) }) };
}

function endOf({ pull, head, isMerged, isRead }: AttemptFacts): string {
  if (pull === null) return `It has opened no pull request. Its work is in commit ${head}.`;
  const unread = isRead ? '' : ' Gitea does not return its comments and its diff.';
  return `Its pull request #${pull} was ${isMerged ? 'merged' : 'not merged'}.${unread}`;
}

/** The reason for a rejection is mostly among the last comments. */
function newestRemarks(remarks: readonly Remark[]): string[] {
  const all = remarks
    .toSorted((one, other) => one.createdAt - other.createdAt)
    .map(({ author, body, path, line }) => {
      const place =
        path === null ? '' : `, on ${JSON.stringify(path)}${line === null ? '' : `, line ${line}`}`;
      return `## ${author} wrote${place}\n\n${truncateWithNotice(visibleMarkdown(body), TEXT_BYTES_MAX)}`;
    });
  let bytes = 0;
  const leftOut =
    all.findLastIndex((text) => (bytes += new TextEncoder().encode(text).length) > COMMENTS_BYTES_MAX) + 1;
  return [...(leftOut > 0 ? [`[${leftOut} earlier comments are not shown]`] : []), ...all.slice(leftOut)];
}

function truncateWithNotice(whole: string, bytesMax: number): string {
  const { text, truncated } = truncateUtf8(whole, bytesMax);
  return truncated ? `${text}\n[The rest is not shown]` : text;
}
