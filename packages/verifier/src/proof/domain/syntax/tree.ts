/** A syntax tree of tokens, brackets and statements. That much is the same in all languages, and a formatter does not change it. */
import { findLanguage, findSyntax, INLINE_ASSERT_IMPORT } from '@whoosh/ecosystems/languages';

/** Deeper brackets are plain tokens. */
const DEPTH_MAX = 100;
const STRING = /"""[^]*?"""|`(?:\\[^]|[^`\\])*`|"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'/;
const REGULAR_EXPRESSION = /\/(?<=[(,=:~[]\s*\/)(?:\\.|\[(?:\\.|[^\]\\\n])*\]|[^/\\\n[])+\/\w*/;
const WORD_OR_SIGN = /\d[\w.]*|[\w$]+|[=!]==?|[<>:]=|[=-]>|&&|\|\||::|\S/;
const LITERAL = /^(?:\w*#*".|\/.|-?\d|(?:true|false|null|nil|none|undefined)$)/is;
const AWAITS_MORE = /^(?:[,.=+\\?]|[=!]==?|:=|=>|&&|\|\|)$/;
const CONTINUES = /^(?:[.+?{]|->|&&|\|\|)$/;

export interface Node {
  /** A token, or an opening bracket. Each string has double quotes here. */
  readonly text: string;
  /** The token as it is written. */
  readonly source: string;
  /** The white space before it. */
  readonly gap: string;
  readonly line: number;
  readonly children?: Node[];
}
export type Nodes = readonly Node[];

export interface Statement {
  readonly nodes: Nodes;
  /** What follows with a deeper indentation. */
  readonly body: Statement[];
}

const CLOSING: Readonly<Record<string, string>> = { '(': ')', '[': ']', '{': '}' };

export function parse(path: string, lines: readonly { text: string; number: number }[]): Node[] {
  const comment = findSyntax(path).comments.line === '#' ? /#.*/ : /\/\/.*|\/\*[^]*?\*\//;
  const own = findLanguage(path)?.literals;
  const patterns = [...(own ? [own] : [comment, STRING, REGULAR_EXPRESSION]), WORD_OR_SIGN];
  const token = new RegExp(String.raw`(\s*)(${patterns.map(({ source }) => source).join('|')})`, 'gy');
  const code = lines.map(({ text }) => `\n${text.replaceAll(INLINE_ASSERT_IMPORT, 'assert')}`).join('');
  const root: Node[] = [];
  const open: Node[] = [];
  let index = -1;
  for (const [, gap = '', source = ''] of code.matchAll(token)) {
    index += countBreaks(gap);
    const node = { text: normalise(source), source, gap, line: lines[index]?.number ?? 1 };
    index += countBreaks(source);
    const siblings = open.at(-1)?.children ?? root;
    const closed = ')]}'.includes(source) ? open.findLastIndex(({ text }) => CLOSING[text] === source) : -1;
    if (closed >= 0) open.length = closed;
    else if (Object.hasOwn(CLOSING, source) && open.length < DEPTH_MAX) {
      const group = { ...node, children: [] };
      siblings.push(group);
      open.push(group);
    } else if (comment.exec(source)?.index !== 0) siblings.push(node);
  }
  return root;
}

function countBreaks(text: string): number {
  return text.includes('\n') ? text.split('\n').length - 1 : 0;
}

function normalise(token: string): string {
  const content = /^("""|'''|["'`])([^]*)\1$/.exec(token)?.[2];
  return content === undefined ? token : `"${content.replaceAll(/\\(?=["'])/g, '')}"`;
}

export function statementsOf(all: Nodes): Statement[] {
  const top: Statement[] = [];
  const open: { indent: number; body: Statement[] }[] = [];
  let nodes: Node[] = [];
  let indent = Infinity;
  for (const node of all) {
    const [first, last] = [nodes[0]?.text ?? '', nodes.at(-1)?.text ?? ''];
    const isNewLine = node.gap.includes('\n');
    // In `if err := save(); err != nil {`, the semicolon ends nothing.
    const isInHeader = /^(?:if|else|for)$/.test(first) && nodes[1]?.text !== '(' && !isNewLine;
    const isStart =
      nodes.length === 0 ||
      (last === ';' && !isInHeader) ||
      (last === '{' && /^(?:else|catch|finally)$/.test(node.text)) ||
      (isNewLine && !AWAITS_MORE.test(last) && !CONTINUES.test(node.text));
    if (isStart) {
      if (isNewLine) indent = node.gap.length - node.gap.lastIndexOf('\n');
      while ((open.at(-1)?.indent ?? -1) >= indent) open.pop();
      const statement = { nodes: (nodes = []), body: [] };
      (open.at(-1)?.body ?? top).push(statement);
      open.push({ indent, body: statement.body });
    }
    nodes.push(node);
  }
  return top;
}

/** Leaves out empty parts. */
export function splitAt(nodes: Nodes, separator: RegExp = /^,$/): Nodes[] {
  const parts: Node[][] = [[]];
  for (const node of nodes)
    if (separator.test(node.text)) parts.push([]);
    else parts.at(-1)?.push(node);
  return parts.filter(({ length }) => length > 0);
}

/** The tokens, without those that a formatter adds or removes. */
export function flatten(nodes: Nodes): string[] {
  return nodes.flatMap(({ text, children = [] }) =>
    (/^[,;(\\]$/.test(text) ? [] : [text]).concat(flatten(children)),
  );
}

/** The code in one line. Only its strings keep their line breaks. */
export function print(nodes: Nodes, inside: (children: Nodes) => string = print): string {
  const show = ({ source, gap, children }: Node) =>
    `${gap && ' '}${source}${children ? inside(children) + CLOSING[source] : ''}`;
  return nodes.map(show).join('').trim().replace(/[,;]$/, '');
}

export function isLiteral(token: string): boolean {
  return LITERAL.test(token);
}

export function literalsOf(nodes: Nodes): string[] {
  return flatten(nodes).filter(isLiteral);
}
