/** Turns the captures of a file into its statements and tokens. */
import { findSyntax, TEST_WORDS } from '@whoosh/ecosystems/languages';
import { type Capture, DEPTH_MAX, findCaptures } from './captures.ts';
import { type Statement, type Token, tokensIn } from './tree.ts';

/** Only the end of a long chain of calls has the name of the last one. */
const CALLEE_CHARACTERS_MAX = 200;
/** Several rules read the same file, so the last ones are kept up to this size. */
const CACHED_CHARACTERS_MAX = 300_000;
/** This includes a plain string, which the grammar does not name where it fails. */
const WORD_OR_SIGN = /"(?:\\.|[^"\\\n])*"|\d[\w.]*|[\w$]+|[=!]==?|[<>:]=|[=-]>|&&|\|\||::|\S/y;
/** Examples: the `f` of `f"text"`, and the `$` of `$"text"`. */
const STRING_PREFIX = /^[\w$@]{1,2}(?=["'])/;

interface Draft extends Statement {
  end: number;
  readonly body: Draft[];
  readonly marks: Capture[];
}

/** The reference is weak, because a host that serves a further round must keep no code of the last one. */
let recent: WeakRef<Map<string, Statement>> | undefined;

/** Returns the whole file as one statement. */
export function parse(path: string, saved = ''): Statement {
  const key = `${path}\0${saved}`;
  const cache = recent?.deref() ?? new Map<string, Statement>();
  recent = new WeakRef(cache);
  if (!cache.has(key) && cache.keys().reduce((sum, { length }) => sum + length, 0) > CACHED_CHARACTERS_MAX)
    cache.clear();
  return cache.getOrInsertComputed(key, () => {
    const syntax = findSyntax(path);
    const text = syntax.rewrite?.(saved) ?? saved;
    const captures = findCaptures(text, syntax).toSorted(outerFirst);
    const tokens = readTokens(text, captures, syntax.comments.directives);
    const marks = captures.flatMap((capture) => {
      if (capture.name !== 'call') return capture.name === 'list' ? [] : capture;
      const callee = text
        .slice(Math.max(capture.start, capture.end - CALLEE_CHARACTERS_MAX), capture.end)
        .replace(/(?:::)?<.*>$|\[.*\]$/, '');
      const name = (['assertion', 'failure'] as const).find((kind) => TEST_WORDS[kind].test(callee));
      return name ? { ...capture, name } : [];
    });
    return withTokens(nest(marks, text.length), tokens);
  });
}

/** Of two captures with the same start, a statement comes before its marks. */
function outerFirst(one: Capture, other: Capture): number {
  const rank = ({ name }: Capture) => (name === 'clause' ? 0 : name === 'statement' ? 1 : 2);
  return one.start - other.start || rank(one) - rank(other) || other.end - one.end;
}

/** A mark belongs to the innermost statement that has all of it. A clause, such as `else`, takes the rest of its statement, and follows it. */
function nest(captures: readonly Capture[], length: number): Draft {
  const draft = (start: number, end: number): Draft => ({ start, end, tokens: [], body: [], marks: [] });
  const root = draft(0, length);
  const open: Draft[] = [];
  let endOfLiteral = 0;
  for (const capture of captures) {
    const { name, start, end } = capture;
    while ((open.at(-1)?.end ?? Infinity) <= start) open.pop();
    const parent = open.at(-1) ?? root;
    const begin = (statement: Draft): void => {
      (open.at(-1) ?? root).body.push(statement);
      open.push(statement);
    };
    if (name === 'literal' || name === 'comment') endOfLiteral = Math.max(endOfLiteral, end);
    else if (end < endOfLiteral) continue;
    else if (name === 'clause' && parent !== root) {
      open.pop();
      begin(draft(start, parent.end));
      parent.end = start;
    } else if (name !== 'statement')
      (open.findLast((each) => each.end >= end) ?? open[0] ?? root).marks.push(capture);
    else if (open.length < DEPTH_MAX && (parent === root || parent.start < start || end < parent.end))
      begin(draft(start, Math.min(end, parent.end)));
  }
  return root;
}

/** Leaves out what has no tokens, and joins a `prefix`, such as an attribute, with the statement after it. */
function withTokens(statement: Draft, all: readonly Token[]): Draft {
  const body: Draft[] = [];
  let prefix: Draft | undefined;
  for (const each of statement.body.filter((child) => tokensIn(all, child).length > 0)) {
    const joined = {
      ...each,
      start: (prefix ?? each).start,
      marks: [...(prefix?.marks ?? []), ...each.marks],
    };
    prefix =
      each.marks.some(({ name }) => name === 'prefix') && each !== statement.body.at(-1) ? joined : undefined;
    if (!prefix) body.push(withTokens(joined, all));
  }
  return { ...statement, body, tokens: tokensIn(all, statement) };
}

/** The grammar tells where strings and comments are. Between them, all languages have the same words and signs. */
function readTokens(text: string, captures: readonly Capture[], directives: RegExp): Token[] {
  const texts = new Map<number, Capture>();
  for (const each of captures.filter(({ name }) => name === 'literal' || name === 'comment')) {
    const source = text.slice(each.start, each.end);
    texts.getOrInsert(each.start + (STRING_PREFIX.exec(source)?.[0].length ?? source.search(/\S/)), each);
  }
  // One node of the grammar can have several pairs of brackets, so the nearest end comes last.
  const lists = new Map(captures.flatMap(({ name, start, end }) => (name === 'list' ? [[start, end]] : [])));
  const tokens: Token[] = [];
  let [gap, line] = ['', 1];
  for (let start = 0, end = 0; start < text.length; start = end) {
    const whole = texts.get(start);
    WORD_OR_SIGN.lastIndex = start;
    end = whole?.end ?? (WORD_OR_SIGN.test(text) ? WORD_OR_SIGN.lastIndex : start + 1);
    const source = text.slice(start, end).replaceAll('\r', '');
    if (whole?.name === 'comment') gap += directives.test(source) ? source : ' ';
    else if (source.trim() === '') gap += source;
    else {
      tokens.push({
        text: whole || source.startsWith('"') ? normalise(source) : source,
        source,
        gap,
        line,
        start,
        end,
        endOfList: lists.get(start),
      });
      gap = '';
    }
    if (source.includes('\n')) line += source.split('\n').length - 1;
  }
  return tokens;
}

function normalise(literal: string): string {
  const [, quote = '', content = literal] = /^("""|'{3}|["'`])([^]*)\1$/.exec(literal) ?? [];
  // Adjacent strings, such as `"a" "b"`, are one.
  const joined = quote
    ? content.replaceAll(new RegExp(String.raw`(?<!\\)${quote}\s+\w{0,2}${quote}`, 'g'), '')
    : content;
  return literal.startsWith('/') ? literal : `"${joined.replaceAll(/\\(?=["'])/g, '')}"`;
}
