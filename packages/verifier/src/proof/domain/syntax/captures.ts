/** Finds the parts of a file that the query of its language names. The README of the languages explains each capture. */
import { type Grammar, GUESSES, type Syntax } from '@whoosh/ecosystems/languages';
import type { Parser, Query } from 'web-tree-sitter';

/** Tree-sitter reports after each 100 steps. This limit is about a second of work, and unlike a clock gives each run the same result. */
const PROGRESS_REPORTS_MAX = 20_000;
/** Longer lines are generated data, and the guesses would take too long on them. */
const LONG_LINE = /(?<=^.{2000}).+/gm;
const STRING = /"""[^]*?"""|`(?:\\[^]|[^`\\])*`|"(?:\\.|[^"\\\n])*"|(?<![\w&<])'(?:\\.|[^'\\\n])*'/;
/** A line that begins no statement, by the end of the line before or by its own beginning. */
const [OPEN_END, OPEN_START] = [/(?:[,([=+.]|&&|\|\|)$/, /^(?:[.?:&|{})\]]|end\b)/];

/** Deeper statements are a part of the one around them, and deeper brackets are plain tokens. */
export const DEPTH_MAX = 100;
export const CLOSING: Readonly<Record<string, string>> = { '(': ')', '[': ']', '{': '}' };

export interface Capture {
  readonly name: string;
  readonly start: number;
  readonly end: number;
}

type Load = (grammar: Grammar) => { readonly parser: Parser; readonly query: Query };
const loaded = new Map<Grammar, ReturnType<Load>>();
let load: Load = () => {
  throw new Error('Code is read before startParser() has ended.');
};

export function useGrammars(loader: Load): void {
  load = loader;
}

/** Where the grammar fails, or a file has none, the result has the capture `unparsed`, and guesses for that range. So does a `macro`. */
export function findCaptures(text: string, { grammar, comments }: Syntax): Capture[] {
  const found = (grammar && runQuery(text, grammar)) ?? guessLiterals(text, comments.line);
  const gaps = found.filter(({ name }) => name === 'unparsed' || name === 'macro');
  if (gaps.length === 0) return found;
  const isUnparsed = new Uint8Array(text.length + 1);
  for (const { start, end } of gaps) isUnparsed.fill(1, start, end);
  const isInGap = ({ start, end }: Capture) => isUnparsed[start] === 1 && isUnparsed[end - 1] === 1;
  const isText = ({ name }: Capture) => name === 'literal' || name === 'comment';
  const masked = text.split('');
  for (const { name, start, end } of found.filter(isText))
    if (name === 'literal') masked.fill('_', start + 1, end - 1);
    else masked.fill(' ', start, end);
  const code = masked.join('').replaceAll(LONG_LINE, ({ length }) => ' '.repeat(length));
  return [
    ...found.filter(
      (each) => isText(each) || each.name === 'unparsed' || (each.name !== 'list' && !isInGap(each)),
    ),
    // A gap can have one bracket of a pair.
    ...guessLists(code),
    ...[...guessStatements(code), ...guessMarks(code)].filter(isInGap),
  ];
}

function runQuery(text: string, grammar: Grammar): Capture[] | undefined {
  const { parser, query } = loaded.getOrInsertComputed(grammar, load);
  let reports = 0;
  const options = { progressCallback: () => (reports += 1) > PROGRESS_REPORTS_MAX };
  // Without the reset, the parser would resume a file that it has given up.
  parser.reset();
  const tree = parser.parse(`${grammar.mask?.(text) ?? text}\n`, null, options);
  try {
    const matches = tree ? query.matches(tree.rootNode, options) : [];
    if (reports > PROGRESS_REPORTS_MAX) return undefined;
    return matches.flatMap(({ captures }) => {
      const all = captures.map(({ name, node }) => ({ name, start: node.startIndex, end: node.endIndex }));
      const [open, close] = all;
      return open?.name === 'open' && close ? { name: 'list', start: open.end - 1, end: close.end } : all;
    });
  } finally {
    tree?.delete();
  }
}

function guessLiterals(text: string, sign: string): Capture[] {
  const comment = sign === '#' ? /(?<!\S)#.*/ : /(?<!\S)(?:\/\/.*|\/\*[^]*?\*\/)/;
  const pattern = new RegExp(`(?<comment>${comment.source})|(?<literal>${STRING.source})`, 'dg');
  return [{ name: 'unparsed', start: 0, end: text.length }, ...groupsOf(text, pattern)];
}

function guessLists(code: string): Capture[] {
  const open: number[] = [];
  return [...code.matchAll(/[()[\]{}]/g)].flatMap(({ 0: sign, index }) => {
    if (sign in CLOSING && open.length < DEPTH_MAX) open.push(index);
    const at = open.findLastIndex((start) => CLOSING[code[start] ?? ''] === sign);
    return at < 0 ? [] : { name: 'list', start: open.splice(at)[0] ?? 0, end: index + 1 };
  });
}

function guessMarks(code: string): Capture[] {
  return GUESSES.flatMap(([pattern]) => groupsOf(code, new RegExp(pattern, 'dgm')));
}

function groupsOf(text: string, pattern: RegExp): Capture[] {
  return [...text.matchAll(pattern)].flatMap(({ indices }) =>
    Object.entries(indices?.groups ?? {}).flatMap(([name, at]) =>
      at ? { name, start: at[0], end: at[1] } : [],
    ),
  );
}

/** A statement has all following lines that are indented deeper, and its closing line. */
function guessStatements(code: string): Capture[] {
  const all: { name: string; start: number; end: number; indent: number }[] = [];
  let [open, previous] = [all.slice(), ''];
  for (const { 1: space = '', 2: line = '', index } of code.matchAll(/^([ \t]*)(\S(?:.*\S)?)/gm)) {
    const [indent, start] = [space.length, index + space.length];
    const continues = OPEN_END.test(previous) || OPEN_START.test(line);
    open = open.filter((each) => each.indent < indent + Number(continues));
    if (!continues) open.push({ name: 'statement', start, end: start, indent });
    if (!continues) all.push(...open.slice(-1));
    for (const each of open) each.end = start + line.length;
    previous = line;
  }
  return all;
}
