/** Reads a source file of any language as lines of code, apart from its comments and the contents of its strings. */
import { findCodeSyntax, type JoinedCodeSyntax } from '@whoosh/ecosystems/languages';
import { indentOf, tokensOf } from '../../proof/domain/change/code-lines.ts';
import { type Block, depthOf, findBlocks } from './blocks.ts';

/** `minor` is code that no reviewer expects a test for, such as a log message. A `declaration` is such code at the top level: an import or a type. */
type Role = 'code' | 'minor' | 'declaration';

export interface SourceLine {
  readonly index: number;
  readonly text: string;
  /** The text without comments. */
  readonly code: string;
  /** The code with blank strings, without indentation. */
  readonly shape: string;
  /** What is left without formatting and types. */
  readonly tokens: readonly string[];
  readonly role: Role;
}

export interface Source {
  readonly text: string;
  readonly syntax: JoinedCodeSyntax;
  /** Only the lines with code. */
  readonly lines: readonly SourceLine[];
  readonly blocks: readonly Block[];
}

const COMMENT = /^(?:\/[/*]|#|--|<!--)/;
/** What formatters change outside of strings: a backslash that continues a line, and the zeros in `0.50`. */
const SPELLING =
  /(?<string>"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*')|\\$|(?<![\w.])0(?=\.\d+(?![\w.]))|0+(?<=(?<![\w.])\d*\.\d+)(?![\w.])/g;
/** Examples: `@cache` and `#[cfg(test)]`. */
export const ATTRIBUTE = /^(?:@|#\[)/;

export function readSource(path: string, saved: string): Source {
  const text = saved.replace(/^\uFEFF/, '');
  const syntax = findCodeSyntax(path);
  const { code, shape } = mask(text, syntax);
  const [texts, codes, shapes] = [text.split('\n'), code.split('\n'), shape.split('\n')];
  const blocks = findBlocks(shape, syntax);
  const roles = findRoles(shapes, blocks, syntax);
  const lines = codes.flatMap((each, index): SourceLine[] => {
    if (each.trim() === '') return [];
    const tokens = tokensOf(each.trim().replaceAll(syntax.annotations, '').replaceAll(SPELLING, '$<string>'));
    const [own = '', masked = '', role = 'code'] = [texts[index], shapes[index], roles[index]];
    return [{ index, text: own, code: each.trimEnd(), shape: masked.trim(), tokens, role }];
  });
  return { text, syntax, lines, blocks };
}

/** Both results have the length of the text. In `shape`, a string of several lines is in brackets, so that it continues its statement. */
function mask(text: string, { literals, isIndented }: JoinedCodeSyntax): { code: string; shape: string } {
  let [code, shape, end, last] = ['', '', 0, ''];
  for (const { 0: found, index } of text.matchAll(literals)) {
    const gap = text.slice(end, index);
    const prefix = /(?:^|\n)[ \t]*(r?)$/.exec(gap.slice(Math.max(0, gap.lastIndexOf('\n'))))?.[1];
    const before = gap.slice(0, gap.length - (prefix?.length ?? 0));
    last = before.trimEnd().at(-1) ?? last;
    const isDocstring =
      isIndented && prefix !== undefined && /^(?:"""|''')/.test(found) && !/[([{,=\\]/.test(last);
    const blank = found.replaceAll(/[^\n]/g, ' ');
    if (isDocstring || COMMENT.test(found)) {
      const kept = (isDocstring ? before.padEnd(gap.length) : gap) + blank;
      [code, shape] = [code + kept, shape + kept];
    } else {
      const [open, close] = found.includes('\n') ? '()' : '""';
      code += gap + found;
      shape += gap + `${open}${blank.slice(1, -1)}${close}`.slice(0, found.length);
      last = '"';
    }
    end = index + found.length;
  }
  return { code: code + text.slice(end), shape: shape + text.slice(end) };
}

/** A function or branch that has only minor code is minor as a whole. */
function findRoles(shapes: readonly string[], blocks: readonly Block[], syntax: JoinedCodeSyntax): Role[] {
  const roles = shapes.map((): Role => 'code');
  for (const [index, line] of shapes.entries())
    if (roles[index] === 'code' && syntax.inert.test(line.trim()))
      roles.fill(/^[ \t]/.test(line) ? 'minor' : 'declaration', index, endOfStatement(shapes, index));
  for (const { kind, first, last, bodyLine, header, shape } of blocks.toReversed()) {
    const body = shapes
      .slice(bodyLine + 1, last + 1)
      .flatMap((line, at) => (/\w|\.{3}/.test(line) ? [roles[bodyLine + 1 + at]] : []));
    // A handler that only logs still swallows an error.
    const isQuiet =
      kind !== 'class' && body.length > 0 && !body.includes('code') && !/^(?:catch|except)/.test(shape);
    // In `if err := save(); err != nil`, the header does the work.
    if (roles[first] === 'code' && (isQuiet || syntax.inertBodies.test(shape)))
      roles.fill('minor', header.includes(';') ? bodyLine + 1 : first, last + 1);
  }
  return roles;
}

/** A statement goes on while a bracket is open or the lines are indented deeper. An attribute includes the statement below it. */
function endOfStatement(shapes: readonly string[], start: number): number {
  const first = shapes[start] ?? '';
  let [depth, end] = [depthOf(first), start + 1];
  for (; end < shapes.length; end += 1) {
    const line = shapes[end] ?? '';
    if (depth <= 0 && line.trim() !== '' && indentOf(line) <= indentOf(first)) break;
    depth += depthOf(line);
  }
  return ATTRIBUTE.test(first.trim()) && end < shapes.length ? endOfStatement(shapes, end) : end;
}

export function wordsOf(lines: readonly SourceLine[]): Set<string> {
  return new Set(lines.flatMap(({ code }) => code.match(/[A-Za-z_]\w*/g) ?? []));
}

/** The lines that do something. A closing bracket does not. */
export function activeLines(lines: readonly SourceLine[]): SourceLine[] {
  return lines.filter(({ role, code }) => role === 'code' && /[^\s()[\]{};,]/.test(code));
}

export function linesIn(
  lines: readonly SourceLine[],
  { first, last }: Pick<Block, 'first' | 'last'>,
): SourceLine[] {
  return lines.filter(({ index }) => index >= first && index <= last);
}
