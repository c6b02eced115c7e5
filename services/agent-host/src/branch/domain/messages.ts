import { maskSecrets, withoutControls } from '@whoosh/stdx';
import { type Author, type Commit } from '@whoosh/workspace/domain';
import { truncateText } from '../../results/fit-submission.ts';
import { withoutClosingWords } from './sanitize-commit-text.ts';

const MESSAGE_CHARACTERS_MAX = 64_000;

/** The trailer of a commit that only saves unfinished work. */
export const UNFINISHED = 'Whoosh-Unfinished: true';

/** A message without secrets, and without words that would close an issue. */
export function safeMessage(message: string, secrets: readonly string[]): string {
  const masked = maskSecrets(withoutControls(message), secrets);
  return withoutClosingWords(truncateText(masked, MESSAGE_CHARACTERS_MAX));
}

/** The account of WHOOSH becomes the author of each new commit. Another author stays visible. */
export function withCredit({ message, author }: Pick<Commit, 'message' | 'author'>, own: Author): string {
  const isOther = author.email !== own.email && !author.email.endsWith('@localhost');
  return isOther ? withTrailer(message, `Co-authored-by: ${author.name} <${author.email}>`) : message;
}

/** A commit that WHOOSH makes for the agent is signed off when the agent has signed off the one before. */
export function withSignOffOf(
  before: Pick<Commit, 'message'> | undefined,
  message: string,
  { name, email }: Author,
): string {
  const line = `Signed-off-by: ${name} <${email}>`;
  return before?.message.includes(line) ? withTrailer(message, line) : message;
}

function withTrailer(message: string, line: string): string {
  if (message.includes(line)) return message;
  const endsWithTrailers = /\n\n(?:[\w-]+: .*\n)+$/.test(`${message.trimEnd()}\n`);
  return `${message.trimEnd()}${endsWithTrailers ? '\n' : '\n\n'}${line}\n`;
}

/** The message has git's own words, which tools such as commitlint accept. */
export function mergeMessage(name: string, into: string): string {
  return `Merge branch '${name}' into ${into}\n`;
}
