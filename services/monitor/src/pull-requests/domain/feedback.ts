/** Which reviews, comments and failures ask the agents for a change. */
import MarkdownIt from 'markdown-it';
import { type work } from '@whoosh/contracts';
import { type Verdict } from '@whoosh/forge';
import { type Instant } from '@whoosh/stdx';

/** A review or comment that may request a change. Its author is checked separately. */
export interface Remark {
  readonly kind: 'review' | 'line_comment' | 'comment';
  /** Id in Gitea. */
  readonly id: number;
  readonly author: string;
  readonly body: string;
  readonly path: string | null;
  readonly line: number | null;
  readonly createdAt: string;
}

export interface NewFeedback {
  readonly kind: work.Feedback['kind'];
  /** Unique together with the kind. */
  readonly sourceId: string;
  readonly author: string | null;
  readonly body: string;
  readonly path: string | null;
  readonly line: number | null;
  readonly attachments?: readonly work.Attachment[];
  readonly createdAt: string;
}

/** An agent gets at most this much of one text. */
export const FEEDBACK_CHARACTERS_MAX = 16_000;
/** Everybody who may comment can choose a text, and parsing it takes several hundred times its size in memory. */
export const MENTION_CHARACTERS_MAX = 256 * 1024;
// Quotes are found line by line: people often answer directly below one, which Markdown would count as part of it.
const parser = new MarkdownIt('zero').enable(['fence', 'code', 'list', 'heading', 'backticks']);

/** Whether the beginning of a text mentions one of the names. Quotes and code do not count: they repeat somebody else's words. */
export function mentions(body: string, names: readonly string[]): boolean {
  const own = parser
    .parse(body.slice(0, MENTION_CHARACTERS_MAX), {})
    .flatMap(
      ({ children }) =>
        children?.map(({ type, content }) => (type === 'text' ? content : '`')).join('') ?? [],
    )
    .join('\n')
    .replaceAll(/<!--[\s\S]*?(-->|$)/g, '')
    .split('\n')
    .filter((line) => !line.trimStart().startsWith('>'))
    .join('\n');
  const mentioned = Array.from(own.matchAll(/(?<![\w@/.])@([\w.-]+)/g), ([, name = '']) =>
    name.replace(/(?<![.-])[.-]+$/, '').toLowerCase(),
  );
  return names.some((name) => mentioned.includes(name.toLowerCase()));
}

/** A review with its comments on lines counts as a whole, when it requests changes or mentions WHOOSH anywhere. */
export function isChangeRequest(
  verdict: Verdict,
  remarks: readonly Remark[],
  names: readonly string[],
): boolean {
  if (verdict === 'changes_requested') return true;
  return verdict === 'commented' && remarks.some(({ body }) => mentions(body, names));
}

/**
 * When the agent has asked what it still does not know. Undefined when its newest result asks nothing. The results of reviewers, which may
 * follow, answer nothing.
 */
export function askedAt(
  results: readonly {
    readonly outcome: work.RoundRecord['outcome'];
    readonly answers: readonly work.Answer[];
    readonly at: Instant;
  }[],
): Instant | undefined {
  const newest = results.findLast(({ outcome }) => outcome !== 'approved' && outcome !== 'changes_requested');
  const isAsking =
    newest?.outcome === 'question' || newest?.answers.some(({ answer }) => answer === 'question');
  return isAsking === true ? newest?.at : undefined;
}

/** A smaller difference can come from Gitea's whole seconds and the time of a response. */
const CLOCKS_AGREE_MS = 2_000;

/**
 * How far Gitea's clock is behind ours, so that no comment seems to be older than the question that it answers. 0 when it is ahead: then
 * a comment from shortly before counts too.
 */
export function lagOfGitea(giteaTime: Instant | undefined, now: Instant): number {
  const lagMs = now - (giteaTime ?? now);
  return lagMs < CLOCKS_AGREE_MS ? 0 : lagMs;
}

export function feedbackOf({ kind, id, author, body, path, line, createdAt }: Remark): NewFeedback {
  return { kind, sourceId: String(id), author, body: shorten(body), path, line, createdAt };
}

const LEFT_OUT = '\n\n[The middle of this text is left out.]\n\n';

/** Keeps the end too, because people write their request below a long log. */
function shorten(body: string): string {
  if (body.length <= FEEDBACK_CHARACTERS_MAX) return body;
  const half = Math.floor((FEEDBACK_CHARACTERS_MAX - LEFT_OUT.length) / 2);
  return `${body.slice(0, half)}${LEFT_OUT}${body.slice(-half)}`.toWellFormed();
}
