/** Reads code of any language by its lines and their indentation. */
import { linesOf } from './changed-file.ts';

/** Longer lines are generated data, and the patterns would take too long on them. */
const LINE_CHARACTERS_MAX = 2_000;
const HASH_COMMENTS =
  /(?:\.(?:py|rb|rake|sh|bash|zsh|bats|pl|t|exs?|ya?ml|toml|ini|cfg|cmake|txt|mk)|(?:^|\/)[^./]+)$/;
/** Comments that a compiler, a shell or a linter obeys. */
const DIRECTIVE = /^(?:#!|\/\/(?:go:|export | ?\+build| ?@| ?Output:|\/ ?<reference)|# ?frozen_string)/;
const STRING = /"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'/g;
const TOKEN = /"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'|\w+|[^\s,;()]/g;

/** The lines without those that are only a comment, or that a block comment or `#if 0` switches off. */
export function codeLines(path: string, text: string | undefined): string[] {
  const hasHashComments = HASH_COMMENTS.test(path);
  const lines: string[] = [];
  let end: RegExp | undefined;
  for (const whole of linesOf(text)) {
    const line = whole.slice(0, LINE_CHARACTERS_MAX).trimEnd();
    const code = line.trimStart();
    if (!hasHashComments && code.startsWith('/*') && !/\*\/./.test(code)) end ??= /\*\//;
    else if (!hasHashComments && /^#\s*if 0\b/.test(code)) end ??= /^#\s*(?:endif|else)/;
    else if (line === '=begin') end ??= /^=end/;
    const isComment = code.startsWith(hasHashComments ? '#' : '//') && !DIRECTIVE.test(code);
    if (end === undefined && !isComment && code !== '') lines.push(line);
    if (end?.test(code)) end = undefined;
  }
  return lines;
}

export function indentOf(line: string): number {
  return line.length - line.trimStart().length;
}

/** The index after the block that begins in this line. */
export function endOfBlock(lines: readonly string[], start: number): number {
  const indent = indentOf(lines[start] ?? '');
  let isInText = false;
  for (let index = start; index < lines.length; index += 1) {
    const line = lines[index] ?? '';
    const continues =
      indentOf(line) > indent ||
      (indentOf(line) === indent && /^\s*(?:[{})\]]|(?:end|rescue|ensure)\b)/.test(line)) ||
      /^#\s*(?:if|else|elif|endif)/.test(line);
    if (index > start && !isInText && !continues) return index;
    const quotes = line.match(/"""|'''/g) ?? withoutStrings(line).match(/(?<!\\)`/g) ?? [];
    if (quotes.length % 2 === 1) isInText = !isInText;
  }
  return lines.length;
}

export function withoutStrings(line: string): string {
  return line.replaceAll(STRING, '""');
}

/** How many brackets a line leaves open. */
export function openBrackets(line: string): number {
  const code = withoutStrings(line);
  return (code.match(/[([{]/g)?.length ?? 0) - (code.match(/[)\]}]/g)?.length ?? 0);
}

/** The words, literals and signs of code. What a formatter changes is left out. */
export function tokensOf(code: string): string[] {
  return (code.match(TOKEN) ?? []).map((token) =>
    /^["']./.test(token) ? `"${token.slice(1, -1).replaceAll(/\\(?=["'])/g, '')}"` : token,
  );
}
