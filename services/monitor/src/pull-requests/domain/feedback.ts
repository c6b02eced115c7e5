/** Which reviews, comments and failures ask the agents for a change. */
import { type work } from '@whoosh/contracts';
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
  readonly createdAt: string;
}

/** After this many rounds for failed checks in a row, a person has to look. */
export const REPAIRS_MAX = 2;

/** Longer texts are cut: people do not write them, and agents do not read them. */
export const FEEDBACK_CHARACTERS_MAX = 16_000;
const FENCE = /^ {0,3}(`{3,}|~{3,})/;

/**
 * Whether a text speaks to WHOOSH. Quotes and code do not count: they repeat somebody else's words. Everybody who may comment can choose the
 * text, so the time must grow only linearly with its length.
 */
export function mentions(body: string, names: readonly string[]): boolean {
  const text = withoutCodeBlocks(body.replaceAll(/\r\n?/g, '\n')).replaceAll(/<!--[\s\S]*?(-->|$)/g, '');
  const own = withoutInlineCode(text)
    .split('\n')
    .filter((line) => !/^ {0,3}>|^( {4}|\t)/.test(line))
    .join('\n');
  const mentioned = Array.from(own.matchAll(/(?<![\w@/.])@([\w.-]+)/g), ([, name = '']) =>
    name.replace(/(?<![.-])[.-]+$/, '').toLowerCase(),
  );
  return names.some((name) => mentioned.includes(name.toLowerCase()));
}

/** A block without an end reaches to the end of the text. */
function withoutCodeBlocks(text: string): string {
  let fence: string | undefined;
  const own = text.split('\n').filter((line) => {
    const mark = FENCE.exec(line)?.[1];
    const isCode = fence !== undefined || mark !== undefined;
    if (fence === undefined) fence = mark;
    else if (mark?.startsWith(fence) === true && line.trim() === mark) fence = undefined;
    return !isCode;
  });
  return own.join('\n');
}

/** As in Markdown, code ends at the next mark with the same number of backticks. */
function withoutInlineCode(text: string): string {
  const parts = text.split(/(`+)/);
  const lastAt = new Map(parts.map((part, at) => [part, at]));
  let own = '';
  for (let at = 0; at < parts.length; at += 1) {
    const part = parts[at] ?? '';
    const isOpening = part.startsWith('`') && (lastAt.get(part) ?? at) > at;
    if (isOpening) at = parts.indexOf(part, at + 1);
    else own += part;
  }
  return own;
}

/** A review with its comments on lines counts as a whole, when it requests changes or mentions WHOOSH anywhere. */
export function isChangeRequest(
  state: string,
  remarks: readonly Remark[],
  names: readonly string[],
): boolean {
  if (state === 'REQUEST_CHANGES') return true;
  return state === 'COMMENT' && remarks.some(({ body }) => mentions(body, names));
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
  return { kind, sourceId: String(id), author, body, path, line, createdAt };
}

/** Returns undefined once the limit of CI fixes is reached, because a person must look then. */
export function feedbackOfChecks(
  head: string,
  failed: readonly { readonly name: string; readonly description: string; readonly url: string }[],
  known: readonly Pick<work.Feedback, 'kind'>[],
  createdAt: string,
): NewFeedback | undefined {
  if (failed.length === 0 || !hasRepairLeft(known)) return undefined;
  const rows = failed.map(({ name, description, url }) =>
    [`- ${name}`, description, url].filter((part) => part !== '').join(': '),
  );
  const body = `These checks failed on the commit ${head}:\n${rows.join('\n')}`;
  return { kind: 'checks', sourceId: head, author: null, body, path: null, line: null, createdAt };
}

function hasRepairLeft(known: readonly Pick<work.Feedback, 'kind'>[]): boolean {
  return known.length - 1 - known.findLastIndex(({ kind }) => kind !== 'checks') < REPAIRS_MAX;
}

/** Whether a failure on this commit follows the last repair. A failure that is feedback already gets its repair. */
export function isAfterLastRepair(
  head: string,
  known: readonly Pick<work.Feedback, 'kind' | 'body'>[],
): boolean {
  return !hasRepairLeft(known) && !known.some(({ kind, body }) => kind === 'checks' && body.includes(head));
}

export function feedbackOfConflict(head: string, base: string, createdAt: string): NewFeedback {
  const body = `The branch has conflicts with ${base}. Merge ${base} and resolve them.`;
  return { kind: 'conflict', sourceId: head, author: null, body, path: null, line: null, createdAt };
}
