import { type Entry } from './diff.ts';

/** A path that git could not merge. A side without this path is undefined. */
export interface Conflict {
  readonly path: string;
  readonly base: Entry | undefined;
  readonly ours: Entry | undefined;
  readonly theirs: Entry | undefined;
  /** Git's names for it, such as `contents`, `binary` or `rename/delete`. */
  readonly types: readonly string[];
  /** The other paths of the same conflict, after a rename. */
  readonly related: readonly string[];
}

export interface MergedTree {
  /** Text files with conflicts contain markers. For other conflicts, it has one of the sides. */
  readonly tree: string;
  readonly conflicts: readonly Conflict[];
}

/** Reads the output of `git merge-tree --write-tree -z`: the tree, the stages of each conflict, and messages with their paths. */
export function readMerge(output: string): MergedTree {
  const [tree = '', ...parts] = output.split('\0');
  const end = parts.indexOf('');
  const stages = new Map<string, (Entry | undefined)[]>();
  for (const part of parts.slice(0, end)) {
    const [, mode = '', id = '', stage, path = ''] = /^(\d+) (\w+) (\d)\t(.*)$/s.exec(part) ?? [];
    stages.set(path, Object.assign(stages.get(path) ?? [], { [Number(stage)]: { mode, id } }));
  }
  const messages: { paths: string[]; type: string }[] = [];
  for (let at = end + 1; Number(parts[at]) > 0; at += Number(parts[at]) + 3) {
    const typeAt = at + 1 + Number(parts[at]);
    const type = /^CONFLICT ?\((.*)\)$/.exec(parts[typeAt] ?? '')?.[1];
    if (type !== undefined) messages.push({ paths: parts.slice(at + 1, typeAt), type });
  }
  const conflicts = [...stages].map(([path, [, base, ours, theirs]]) => {
    const own = messages.filter(({ paths }) => paths.includes(path));
    const related = [...new Set(own.flatMap(({ paths }) => paths))].filter((other) => other !== path);
    return { path, base, ours, theirs, types: own.map(({ type }) => type), related };
  });
  return { tree, conflicts };
}
