/** A path in a tree. The mode and the id are git's; zeros mean that the path does not exist. */
export interface Entry {
  readonly mode: string;
  readonly id: string;
}

/** One changed file between two trees. */
export interface FileChange {
  readonly path: string;
  readonly before: Entry;
  readonly after: Entry;
}

export const GONE: Entry = { mode: '000000', id: '0'.repeat(40) };

export function isGone({ mode }: Entry): boolean {
  return mode === GONE.mode;
}

export function isFile({ mode }: Entry): boolean {
  return mode.startsWith('100');
}

/** A submodule, or another repository. */
export function isGitLink({ mode }: Entry): boolean {
  return mode === '160000';
}

export function isSame(one: Entry, other: Entry): boolean {
  return one.mode === other.mode && one.id === other.id;
}

/** The part of `git diff` about one file. */
export interface DiffPart {
  readonly path: string;
  readonly text: string;
  /** Empty for a binary file and for a rename. */
  readonly hunks: string;
  readonly added: number;
  readonly removed: number;
}

/** Divides the output of `git diff` with its usual prefixes. */
export function splitDiff(diff: string): DiffPart[] {
  const texts = diff.split(/(?<![^\n])(?=diff --git )/).filter((text) => text.startsWith('diff --git '));
  return texts.map((text) => {
    const at = text.search(/(?<![^\n])@@ /);
    const [head, hunks] = at < 0 ? [text, ''] : [text.slice(0, at), text.slice(at)];
    // A deleted file has no new path, and a binary file has only the first line.
    const path =
      /^(?:\+\+\+ "?b\/|rename to "?)(.*?)"?\t?$/m.exec(head) ??
      /^--- "?a\/(.*?)"?\t?$/m.exec(head) ??
      /^diff --git "?a\/(.*?)"? "?b\//.exec(head);
    const count = (mark: string) => hunks.split(`\n${mark}`).length - 1;
    return { path: path?.[1] ?? 'file', text, hunks, added: count('+'), removed: count('-') };
  });
}

/** The changed lines of one file. */
export interface FileDiff {
  readonly path: string;
  readonly added: readonly { readonly line: number; readonly text: string }[];
  readonly removed: readonly string[];
}

/** Reads the output of `git diff --unified=0 --no-prefix`. Binary files have no lines. */
export function parseDiff(diff: string): FileDiff[] {
  const files: FileDiff[] = [];
  // Only "\n" ends a line of a diff. With the flag `m`, a file could hide lines behind "\r".
  for (const part of diff.split(/(?<![^\n])diff --git [^\n]*\n/).slice(1)) {
    const [head = '', ...hunks] = part.split(/(?<![^\n])(?=@@ )/);
    const [before, after] = [pathIn(head, '---'), pathIn(head, '+++')];
    const path = after ?? before;
    if (path === undefined) continue;
    const added: { line: number; text: string }[] = [];
    const removed: string[] = [];
    for (const hunk of hunks) {
      let line = Number(/^@@ -\S+ \+(\d+)/.exec(hunk)?.[1] ?? 1);
      for (const text of hunk.split('\n').slice(1)) {
        if (text.startsWith('+')) added.push({ line: line++, text: text.slice(1) });
        else if (text.startsWith('-')) removed.push(text.slice(1));
      }
    }
    files.push({ path, added, removed });
  }
  return files;
}

/** Undefined for `/dev/null`: the file does not exist on this side. */
function pathIn(head: string, marker: '---' | '+++'): string | undefined {
  const line = head.split('\n').find((text) => text.startsWith(`${marker} `));
  const path = line?.slice(marker.length + 1).replace(/\t$/, '');
  return path === '/dev/null' ? undefined : path;
}
