import { spaceClosingPhrases, splitCode, withoutControls } from '@whoosh/stdx';

/** `@scope/name` is a package, and stays. */
const MENTION = /(?<![\w./@])@+(?=[a-z0-9][\w.-]*(?![\w./-]))/gi;
/** The flag `u` is needed, because Gitea reads "ſ" as "s". */
const CLOSING_WORD =
  /\b(clos(?:e|es|ed|ing)|fix(?:es|ed|ing)?|resolv(?:e|es|ed|ing)|reopen(?:s|ed|ing)?)(:?\s+)(?=[\w./-]*[#!]\d|https?:\/\/)/giu;

/** Prepares a title or summary for a commit message: it closes no issue and mentions nobody. Code stays copyable. */
export function sanitizeCommitText(text: string): string {
  return withoutClosingWords(replaceInProse(withoutControls(text), MENTION, ''));
}

/** `closes #3` in a commit message would close an issue. Gitea needs the keyword directly before the reference, so one word between them is enough. */
export function withoutClosingWords(text: string): string {
  return spaceClosingPhrases(replaceInProse(text, CLOSING_WORD, '$1$2issue '));
}

function replaceInProse(markdown: string, pattern: RegExp, replacement: string): string {
  return splitCode(markdown)
    .map(({ kind, text }) => (kind === 'prose' ? text.replaceAll(pattern, replacement) : text))
    .join('');
}
