/** Finds the functions, classes and branches in code whose comments and strings are blank. */
import { type JoinedCodeSyntax } from '@whoosh/ecosystems/languages';
import { indentOf } from '../../proof/domain/change/code-lines.ts';

const HEADER_LINES_MAX = 30;
const HEADER_CHARACTERS_MAX = 1_000;
const CASE = /^(?:case\b.*|default)$/;

interface Span {
  /** The offset of its first line. */
  readonly start: number;
  readonly header: string;
  /** The offsets of the body, without its braces. */
  readonly from: number;
  readonly to: number;
  /** A `bare` body is one statement after `if (…)`. */
  readonly form: 'braces' | 'colon' | 'bare';
}

export interface Block extends Span {
  readonly kind: 'function' | 'class' | 'branch';
  readonly name: string | undefined;
  /** The indexes of its first line, of the line in which the body begins, and of its last line. */
  readonly first: number;
  readonly bodyLine: number;
  readonly last: number;
  /** Its beginning, in one line. */
  readonly shape: string;
}

/** Returns an outer block before those in it. */
export function findBlocks(shape: string, syntax: JoinedCodeSyntax): Block[] {
  const closers = matchBrackets(shape);
  const spans = [
    ...findColonSpans(shape, closers, syntax.isIndented),
    ...(syntax.isIndented ? [] : [...findBraceSpans(shape, closers), ...findBareSpans(shape, closers)]),
  ];
  const lineAt = new Uint32Array(shape.length + 1);
  for (let at = 0; at < shape.length; at += 1)
    lineAt[at + 1] = (lineAt[at] ?? 0) + Number(shape[at] === '\n');
  return spans
    .toSorted((one, other) => one.from - other.from)
    .flatMap((span): Block[] => {
      const { header, start, from, to } = span;
      const isBranch =
        (syntax.branches.test(header) && depthOf(header) === 0) ||
        (span.form === 'colon' && CASE.test(header));
      const [ofClass, ofFunction] = isBranch
        ? []
        : [syntax.classes.exec(header), syntax.functions.exec(header)];
      if (!(isBranch || ofClass || ofFunction) || !/\w/.test(shape.slice(from, to))) return [];
      const [first = 0, bodyLine = 0, last = 0] = [lineAt[start], lineAt[from], lineAt[to]];
      const kind = isBranch ? 'branch' : ofClass ? 'class' : 'function';
      const name = (ofClass ?? ofFunction)?.groups?.['name'];
      return [{ ...span, kind, name, first, bodyLine, last, shape: oneLine(shape, start, to) }];
    });
}

/** How many brackets the code leaves open. */
export function depthOf(shape: string): number {
  return (shape.match(/[([{]/g)?.length ?? 0) - (shape.match(/[)\]}]/g)?.length ?? 0);
}

function oneLine(shape: string, start: number, end: number): string {
  const text = shape.slice(start, Math.min(end, start + HEADER_CHARACTERS_MAX));
  return text.replaceAll(/\s+/g, ' ').trim().replace(/^\} ?/, '');
}

/** The offset of the closing bracket for that of each opening one. */
function matchBrackets(shape: string): Map<number, number> {
  const closers = new Map<number, number>();
  const open: number[] = [];
  for (const { 0: sign, index } of shape.matchAll(/[()[\]{}]/g))
    if ('([{'.includes(sign)) open.push(index);
    else closers.set(open.pop() ?? -1, index);
  return closers;
}

function* findBraceSpans(shape: string, closers: ReadonlyMap<number, number>): Generator<Span> {
  for (const [brace, to] of closers) {
    // In `if a == (Point{1})`, the brace begins a value.
    if (shape[brace] !== '{' || !/[\s)>]/.test(shape[brace - 1] ?? '')) continue;
    let start = shape.lastIndexOf('\n', brace) + 1;
    for (let count = 0; start > 1 && count < HEADER_LINES_MAX; count += 1) {
      const header = oneLine(shape, start, brace);
      if (header !== '' && depthOf(header) >= 0) break;
      start = shape.lastIndexOf('\n', start - 2) + 1;
    }
    yield { start, header: oneLine(shape, start, brace), from: brace + 1, to, form: 'braces' };
  }
}

function* findBareSpans(shape: string, closers: ReadonlyMap<number, number>): Generator<Span> {
  for (const { 0: found, index: start } of shape.matchAll(/^[ \t]*(?:\} )?(?:else )?if ?\(/gm)) {
    const from = (closers.get(start + found.length - 1) ?? shape.length) + 1;
    if (!/^\s*[\w$]/.test(shape.slice(from, from + HEADER_CHARACTERS_MAX))) continue;
    const to = endOfBody(shape, closers, from, indentOf(found));
    yield { start, header: oneLine(shape, start, from), from, to, form: 'bare' };
  }
}

function* findColonSpans(
  shape: string,
  closers: ReadonlyMap<number, number>,
  isIndented: boolean,
): Generator<Span> {
  for (const { 0: found, index: start } of shape.matchAll(
    isIndented ? /^[ \t]*[a-z]/gm : /^[ \t]*(?:case\b|default(?=:\s*$))/gm,
  )) {
    let colon = start;
    while (colon < shape.length && !/^(?:\n|:(?!=))/.test(shape.slice(colon, colon + 2)))
      colon = (closers.get(colon) ?? colon) + 1;
    if (shape[colon] !== ':') continue;
    const to = endOfBody(shape, closers, colon, indentOf(found));
    yield { start, header: oneLine(shape, start, colon), from: colon + 1, to, form: 'colon' };
  }
}

/** Returns the end of the last line that is in brackets, or indented deeper than the header. */
function endOfBody(
  shape: string,
  closers: ReadonlyMap<number, number>,
  from: number,
  indent: number,
): number {
  const space = /\s*/y;
  for (let at = from; at < shape.length; at = (closers.get(at) ?? at) + 1) {
    if (shape[at] !== '\n') continue;
    space.lastIndex = at;
    const gap = space.exec(shape)?.[0] ?? '';
    if (gap.length - gap.lastIndexOf('\n') - 1 <= indent) return at;
    at += gap.length - 1;
  }
  return shape.length;
}
