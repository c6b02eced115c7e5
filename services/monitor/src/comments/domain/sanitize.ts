/**
 * Sanitizes texts of agents for Gitea, which acts on some words: "fixes #3" closes an issue, "@name" notifies a user, and a comment
 * in HTML could look like a marker of the monitor. An invisible character breaks these words.
 */
import { findCode } from './find-code.ts';

const BREAK = '\u200b';
/** Gitea accepts references in all these forms after a closing word: `#3`, `!3`, `owner/name#3`, an address, and a link. */
const REFERENCE = /([#!])(?=\d+\b)/g;
/** With `u`, because Gitea reads "ſ" as "s". Gitea ignores the scheme of an address, and needs no host. */
const CLOSING_ADDRESS =
  /\b(clos|fix|resolv|reopen|implement)(e|es|ed|s|)(:?\s+)(?=[<[/]|www\.|[a-z][a-z\d+.-]*:\/)/giu;
const MENTION = /@(?=[\p{L}\p{N}_])/gu;
const HTML = /<(?=[a-z/!?])(?!https?:\/\/)/gi;
/** The address of a picture would tell another server who reads the text. */
const PICTURE = /!(?=\[)/g;

/**
 * Markdown from an agent. Its code blocks are closed, so that the text after it is no code.
 *
 * @param keepsCode leaves code blocks as they are, for a text whose code an agent must copy. Gitea acts on no keyword in them
 */
export function sanitizeMarkdown(text: string, { keepsCode = false } = {}): string {
  const lines = text.replaceAll(/\r\n?/g, '\n').trim().split('\n');
  const { isCode, certainLines, missingEnd } = findCode(lines);
  const safe = lines.map((line, index) =>
    keepsCode && isCode[index] && index < certainLines ? line : breakKeywords(line),
  );
  if (missingEnd !== undefined) safe.push(missingEnd);
  return safe.join('\n');
}

/** One line of plain text, such as a title. */
export function sanitizeLine(text: string, charactersMax: number): string {
  const line = breakKeywords(text.replaceAll(/\s+/g, ' ').trim());
  const characters = Array.from(line);
  return characters.length <= charactersMax ? line : `${characters.slice(0, charactersMax - 1).join('')}…`;
}

/** The result is the same in code and in text, because an agent can write Markdown whose code Gitea finds elsewhere. */
function breakKeywords(text: string): string {
  return text
    .replaceAll(CLOSING_ADDRESS, `$1${BREAK}$2$3`)
    .replaceAll(REFERENCE, `$1${BREAK}`)
    .replaceAll(MENTION, `@${BREAK}`)
    .replaceAll(HTML, `<${BREAK}`)
    .replaceAll(PICTURE, `!${BREAK}`);
}
