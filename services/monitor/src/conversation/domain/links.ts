/** The issues and pull requests that a task names, and what agents get of them. */
import { type Issue } from '@whoosh/forge';
import { type Instant, isoTime, truncateUtf8, visibleCharacters, visibleMarkdown } from '@whoosh/stdx';
import { code } from '../../base/domain/markdown.ts';
import { type StatusComment } from '../../tasks/domain/status-comment.ts';
import { ownWords } from './own-words.ts';
import { type UserComment } from './user-comment.ts';

const LINKS_MAX = 10;
const TEXT_BYTES_MAX = 32 * 1024;
const NAME = String.raw`[\w.-]{1,100}/[\w.-]{1,100}`;
/** `#12`, `!12` or `ada/shop#12`. */
const REFERENCE = new RegExp(String.raw`(?<![\w&/#.=-])(${NAME})?[#!]([1-9]\d{0,8})(?![\w-])`, 'g');

interface Home {
  readonly fullName: string;
  /** The address of the repository's page. */
  readonly url: string;
  /** The issue of the task. */
  readonly number: number;
}

/** Reads the prose of the texts, without quotes and code. Each entry of `leftOut` is a part of a sentence. */
export function findLinks(texts: readonly string[], home: Home): { numbers: number[]; leftOut: string[] } {
  const server = home.url.split('/').slice(0, -2).join('/');
  const address = new RegExp(String.raw`${RegExp.escape(server)}/(${NAME})/(?:issues|pulls)/(\d+)`, 'gi');
  const words = texts
    .map((text) => ownWords(visibleMarkdown(text)).replaceAll(address, ' $1#$2 '))
    .join('\n');
  const [own, foreign] = [new Set<number>(), new Set<string>()];
  for (const [reference, name = home.fullName, number] of words.matchAll(REFERENCE)) {
    if (name.toLowerCase() !== home.fullName.toLowerCase()) foreign.add(reference);
    else if (Number(number) !== home.number) own.add(Number(number));
  }
  const unnamed = Math.max(0, own.size - LINKS_MAX) + Math.max(0, foreign.size - LINKS_MAX);
  return {
    numbers: [...own].slice(0, LINKS_MAX),
    leftOut: [
      ...[...foreign].slice(0, LINKS_MAX).map((each) => `${code(each)}, which is in another repository`),
      ...(unnamed > 0 ? [`${unnamed} more, beyond the limit of ${LINKS_MAX} links`] : []),
    ],
  };
}

export interface LinkedFacts {
  readonly issue: Pick<Issue, 'number' | 'title' | 'body' | 'author' | 'pullRequest'>;
  /** Whether title and description are known to be from before the trigger. */
  readonly isUnchanged: boolean;
  /** Those that people had written at the trigger, oldest first. */
  readonly comments: readonly Pick<UserComment, 'author' | 'body' | 'path' | 'createdAt' | 'updatedAt'>[];
  readonly writers: ReadonlySet<string>;
  /** By Gitea's clock. */
  readonly triggeredAt: Instant;
}

export function describeLinked({ issue, isUnchanged, comments, writers, triggeredAt }: LinkedFacts): {
  text: string;
  leftOut: string[];
} {
  const name = code(`#${issue.number}`);
  const isByWriter = writers.has(issue.author?.login ?? '');
  const written = comments.filter(({ author }) => writers.has(author.login));
  const kept = written.filter(({ updatedAt }) => updatedAt <= triggeredAt);
  const sections = [
    `# ${issue.pullRequest === null ? 'Issue' : 'Pull request'} #${issue.number}`,
    ...(isByWriter && isUnchanged
      ? [`## ${issue.author?.login}: ${visibleCharacters(issue.title)}`, visibleMarkdown(issue.body)]
      : []),
    ...kept.flatMap(({ author, createdAt, path, body }) => [
      `## ${author.login}, ${isoTime(createdAt)}${path === null ? '' : `, on ${JSON.stringify(path)}`}`,
      visibleMarkdown(body),
    ]),
  ];
  const { text, truncated } = truncateUtf8(sections.join('\n\n'), TEXT_BYTES_MAX);
  const leftOut = [
    !isByWriter && `the description of ${name}, which is by no person with write access`,
    isByWriter && !isUnchanged && `the description of ${name}, which may have changed since the trigger`,
    written.length < comments.length && `comments on ${name} by users without write access`,
    kept.length < written.length && `comments on ${name} that were edited after the trigger`,
    truncated && `the rest of ${name} after ${TEXT_BYTES_MAX / 1024} KiB`,
  ].filter((part) => part !== false);
  return { text: leftOut.length === 0 ? text : `${text}\n\n[Left out: ${leftOut.join('; ')}.]`, leftOut };
}

export function linksComment(leftOut: readonly string[]): StatusComment | undefined {
  if (leftOut.length === 0) return undefined;
  return {
    topic: 'hidden_links',
    body: `**Links**: agents do not get ${leftOut.join('; ')}. If that matters, put it into a new comment.`,
    notice: { code: 'progress' },
  };
}
