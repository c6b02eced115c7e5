import { truncateAfter } from '@whoosh/stdx';
import { type Document, isAlias, isMap, isNode, isSeq, type Node } from 'yaml';

export type Path = readonly PropertyKey[];

export interface Problem {
  /** Empty for the whole file, and for a syntax error. */
  readonly path: Path;
  /** What is wrong, and what to do. */
  readonly message: string;
}

export interface YamlProblem extends Problem {
  readonly line: number;
  readonly column: number;
}

const CODE_CHARACTERS_MAX = 120;

/** A text of the file in a message. It cannot end the code span, so it stays text in a comment. */
export function code(text: string): string {
  const line = text.replaceAll(/[`\s]/g, ' ');
  return `\`${truncateAfter(line, CODE_CHARACTERS_MAX)}\``;
}

/** For example: agents.yaml, `agents.0.modle` in line 3: unknown key (did you mean `model`?) */
export function problemText({ path, line, message }: YamlProblem, fileName?: string): string {
  const key = path.length === 0 ? '' : `${code(path.join('.'))} in `;
  return `${fileName === undefined ? '' : `${fileName}, `}${key}line ${line}: ${message}`;
}

/** The node at a path, or the nearest one above it, and the offset of its key. */
export function findNode(document: Document, path: Path): { node: Node | undefined; offset: number } {
  let node = document.contents ?? undefined;
  let offset = node?.range?.[0] ?? 0;
  for (const step of path) {
    const pair = isMap(node) ? node.items.find(({ key }) => String(key) === String(step)) : undefined;
    const next: unknown = isSeq(node) && typeof step === 'number' ? node.items[step] : pair?.value;
    const start = pair?.key ?? next;
    if (!isNode(start)) break;
    offset = start.range?.[0] ?? offset;
    node = isAlias(next) ? next.resolve(document) : isNode(next) ? next : undefined;
  }
  return { node, offset };
}
