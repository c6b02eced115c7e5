/** Reads code of any language by its lines and their indentation. */
import { findLanguage, findSyntax } from '@whoosh/ecosystems/languages';
import { linesOf } from './changed-file.ts';

/** Longer lines are generated data, and the patterns would take too long on them. */
const LINE_CHARACTERS_MAX = 2_000;
/** Matches `"text"` and `'text'`. */
const STRING = /"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'/g;
/** Finds `total`, `"a b"`, `>` and `3` in `total("a b") > 3;`. */
const TOKEN = /"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'|\w+|[^\s,;()]/g;

/** At the indentation of a block's first line, `{`, `});` and `end` still belong to the block. */
const BLOCK_DELIMITER = /^\s*(?:[{})\]]|(?:end|rescue|ensure)\b)/;
/** A line such as `#ifdef DEBUG` has no indentation, wherever it stands. */
const PREPROCESSOR_BRANCH = /^#\s*(?:if|else|elif|endif)/;

export interface Line {
  readonly text: string;
  readonly number: number;
  /** Whether the line begins inside of a string or comment. The value is undefined when the language cannot tell. */
  readonly isInLiteral: boolean | undefined;
}

export function readLines(path: string, text = ''): Line[] {
  const literals = findLanguage(path)?.literals;
  // In this copy, a null character marks each line that continues a literal.
  const marked = literals && linesOf(text.replaceAll(literals, (found) => found.replaceAll('\n', '\n\0')));
  return linesOf(text).map((line, index) => ({
    text: line.slice(0, LINE_CHARACTERS_MAX).trimEnd(),
    number: index + 1,
    isInLiteral: marked?.[index]?.startsWith('\0'),
  }));
}

/** The lines without those that are blank, are only a comment, or lie in a block comment. A comment with expected output becomes a variable. */
export function readCode(path: string, text: string | undefined): Line[] {
  const { comments, tests } = findSyntax(path);
  const lines: Line[] = [];
  let endOfComment: RegExp | undefined;
  let output: string[] | undefined;
  for (const line of readLines(path, text)) {
    const code = line.text.trimStart();
    if (!line.isInLiteral) endOfComment ??= comments.blocks.find(({ start }) => start.test(code))?.end;
    const isComment = !line.isInLiteral && code.startsWith(comments.line) && !comments.directives.test(code);
    if (isComment && (output || tests.outputComments.test(code))) {
      const first = (output && lines.pop()) ?? line;
      (output ??= []).push(code.replace(output.length > 0 ? comments.line : tests.outputComments, '').trim());
      lines.push({
        ...first,
        text: `${first.text.slice(0, indentOf(first.text))}expected = ${JSON.stringify(output.join('\n').trim())}`,
      });
    } else output = undefined;
    if (endOfComment === undefined && !isComment && code !== '') lines.push(line);
    if (endOfComment?.test(code)) endOfComment = undefined;
  }
  return lines;
}

export function codeLines(path: string, text: string | undefined): string[] {
  return readCode(path, text).map((line) => line.text);
}

export function indentOf(line: string): number {
  return line.length - line.trimStart().length;
}

/**
 * Returns the index after the block that begins in this line. A block has all following lines that are indented deeper, and its closing line.
 * A string can have any indentation, also its first line after `f(1,`. Where the language cannot tell its lines,
 * triple quotes and backticks are counted.
 */
export function endOfBlock(lines: readonly Line[], start: number): number {
  const indent = indentOf(lines[start]?.text ?? '');
  let hasOpenQuote = false;
  for (let index = start; index < lines.length; index += 1) {
    const { text = '', isInLiteral } = lines[index] ?? {};
    const isStringArgument = /^\s*\w?['"]/.test(text) && /[,(]$/.test(lines[index - 1]?.text ?? '');
    const continues =
      isStringArgument ||
      (isInLiteral ?? hasOpenQuote) ||
      text === '' ||
      indentOf(text) > indent ||
      (indentOf(text) === indent && BLOCK_DELIMITER.test(text)) ||
      PREPROCESSOR_BRANCH.test(text);
    if (index > start && !continues) return index;
    const quotes = text.match(/"{3}|'{3}/g) ?? withoutStrings(text).match(/(?<!\\)`/g) ?? [];
    if (quotes.length % 2 === 1) hasOpenQuote = !hasOpenQuote;
  }
  return lines.length;
}

export function withoutStrings(line: string): string {
  return line.replaceAll(STRING, '""');
}

/** The words, literals and signs of code. What a formatter changes is left out. */
export function tokensOf(code: string): string[] {
  return (code.match(TOKEN) ?? []).map((token) =>
    /^["']./.test(token) ? `"${token.slice(1, -1).replaceAll(/\\(?=["'])/g, '')}"` : token,
  );
}
