/** The messages of the parser speak of tokens and nodes, and can quote a secret. These name the cure. */
import { type ErrorCode, isPair, isScalar, isSeq, type Node, type Scalar, visit, type YAMLError } from 'yaml';
import { type ParsedYaml } from './parse-yaml.ts';
import { type Path, type Problem } from './problem.ts';

export interface ProblemAt extends Problem {
  readonly offset: number;
}

const INDENT = 'Indent it like the other entries of its level, with spaces';
const QUOTE = 'Put the whole value into single quotes';
const STAR = `a value that begins with \`*\` names an anchor, and there is none. ${QUOTE}, as in \`'*.lock'\``;
const KEY_OR_INDENT = `expected \`key: value\` or \`- entry\`, with a space after the sign. ${INDENT}`;

const CURES: Partial<Record<ErrorCode, string>> = {
  TAB_AS_INDENT: 'this line is indented with a tab. Use spaces',
  DUPLICATE_KEY: 'this key is there twice. Remove one, or join their entries',
  MULTIPLE_DOCS: 'a second document begins here. Remove the line with `---`',
  BAD_DQ_ESCAPE: 'a backslash in double quotes begins an escape. Use single quotes',
  BAD_SCALAR_START: `a value cannot begin with this character. ${QUOTE}`,
  BAD_ALIAS: STAR,
  BAD_INDENT: `the indent of this line is wrong. ${INDENT}`,
  MULTILINE_IMPLICIT_KEY: KEY_OR_INDENT,
};

/** Only the first error, because the others follow from it. */
export function syntaxError(parsed: ParsedYaml): ProblemAt | undefined {
  const [error] = parsed.document.errors;
  const nul = parsed.text.indexOf('\0');
  if (nul >= 0) return { path: [], offset: nul, message: 'this is not UTF-8 text: save it as UTF-8' };
  const anchors = new Set<string>();
  let alias: number | undefined;
  visit(parsed.document, {
    Value: (_, { anchor }) => void anchors.add(anchor ?? ''),
    Alias: (_, { source, range }) => void (alias ??= anchors.has(source) && source ? undefined : range?.[0]),
  });
  const found = error && explain(error, parsed);
  const isAliasFirst = alias !== undefined && (error === undefined || alias <= error.pos[0]);
  const { offset, cure } = (isAliasFirst ? { offset: alias, cure: STAR } : found) ?? {};
  return offset === undefined ? undefined : { path: [], offset, message: `not valid YAML: ${cure}` };
}

function explain({ code, message, pos: [offset] }: YAMLError, parsed: ParsedYaml) {
  const { text } = parsed;
  const row = text.slice(text.lastIndexOf('\n', offset - 1) + 1).split('\n', 1)[0] ?? '';
  if (/^ *\t/.test(row)) return { offset, cure: CURES.TAB_AS_INDENT };
  if (text.trimStart().startsWith('```'))
    return { offset: 0, cure: 'remove the lines with backticks, which belong to Markdown' };
  if (/^Missing closing|must .*end with a [\]}]/.test(message)) {
    return {
      offset: openedAt(parsed, offset),
      cure: 'a quote or a bracket is not closed. Close it, or put the whole value into single quotes',
    };
  }
  if (code === 'BLOCK_AS_IMPLICIT_KEY') {
    const rest = text.slice(offset);
    if (/^[^\n]*:(?:\s|$)/.test(rest))
      return { offset, cure: `\`: \` inside a value begins a key. ${QUOTE}` };
    // The parser names the value, and the mistake is in the next line with content.
    const next = /\n[ \t]*[^\s#]/.exec(rest);
    return { offset: next ? offset + next.index + next[0].length - 1 : offset, cure: CURES.BAD_INDENT };
  }
  const beginsLine = text.slice(text.lastIndexOf('\n', offset - 1) + 1, offset).trim() === '';
  return {
    offset,
    cure:
      CURES[code] ?? (beginsLine ? KEY_OR_INDENT : `a sign in this value has a meaning in YAML. ${QUOTE}`),
  };
}

/** The parser notices an open quote only at the end of what it has swallowed. */
function openedAt({ text, document }: ParsedYaml, end: number): number {
  let start = end;
  visit(document, {
    Value: (_, { range }) => {
      if (range && range[0] < end && range[2] >= end - 1 && /["'[{]/.test(text.charAt(range[0])))
        start = range[0];
    },
  });
  return start;
}

/** Valid YAML that means something else than it seems to. */
export function nearMisses({ text, document }: ParsedYaml): ProblemAt[] {
  const found: ProblemAt[] = [];
  visit(document, {
    Value: (key, node, ancestors) => {
      const parent = ancestors.at(-1);
      const message = tagProblem(node) ?? (isScalar(node) ? plainProblem(node, parent, text) : undefined);
      if (message === undefined || key === 'key') return;
      found.push({ path: pathOf([...ancestors, node]), offset: node.range?.[0] ?? 0, message });
    },
  });
  return found;
}

function tagProblem({ tag }: Node): string | undefined {
  return tag?.startsWith('!') ? `YAML drops \`!\` at the beginning of a value. ${QUOTE}` : undefined;
}

function plainProblem({ type, range, comment }: Scalar, parent: unknown, text: string): string | undefined {
  if (type !== 'PLAIN' || !range) return undefined;
  const written = text.slice(range[0], range[1]);
  if (isSeq(parent) && /\n\s*- /.test(written))
    return `the next \`-\` is indented further, so it becomes part of this entry. ${INDENT}`;
  if (comment && /(?:^|[\s=])["']/.test(written.replaceAll(/"[^"]*"|'[^']*'/g, 'x')) && /["']/.test(comment))
    return `\` #\` begins a comment, also between quotes inside a value. ${QUOTE}`;
  const isCut =
    isSeq(parent) && written.includes(' ') && /^,[^\s"'{[\]][^\s,\]]*[,\]]/.test(text.slice(range[1]));
  return isCut ? `the comma ends this entry. ${QUOTE}, or a space after the comma` : undefined;
}

function pathOf(chain: readonly unknown[]): Path {
  return chain.flatMap((node, at): Path => {
    if (isPair(node)) return [String(node.key)];
    return isSeq(node) && at + 1 < chain.length ? [node.items.indexOf(chain[at + 1])] : [];
  });
}
