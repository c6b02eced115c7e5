/** Turns git's diffs, and two versions of a file, into changed files with their hunks. */
import { type taskDetails } from '@whoosh/contracts';
import { parsePatch, structuredPatch, type StructuredPatchHunk } from 'diff';

type DiffFile = taskDetails.DiffFile;
type Name = Pick<DiffFile, 'path' | 'old_path' | 'status' | 'mode'>;

/** The time for a diff grows with the square of its size, and the process does nothing else meanwhile. */
const CHANGED_LINES_MAX = 3_000;
const BINARY_PROBE_BYTES = 8_000;
const CONTEXT_LINES = 3;

export function parseGitDiff(text: string): DiffFile[] {
  if (text.trim() === '') return [];
  return parsePatch(text).map((patch) => {
    const before = (patch.oldFileName ?? '').replace(/^a\//, '');
    const after = (patch.newFileName ?? '').replace(/^b\//, '');
    const moved = patch.isRename ? 'renamed' : patch.isCopy ? 'copied' : undefined;
    const name: Name = {
      path: patch.isDelete ? before : after,
      status: moved ?? (patch.isCreate ? 'added' : patch.isDelete ? 'deleted' : 'modified'),
      ...(moved && { old_path: before }),
      ...modeChange(patch.oldMode, patch.newMode),
    };
    return { ...withHunks(name, patch.hunks), is_binary: patch.isBinary === true };
  });
}

export function modeChange(before: string | undefined, after: string | undefined): Pick<DiffFile, 'mode'> {
  return before && after && before !== after ? { mode: `${before} → ${after}` } : {};
}

/** A version is undefined when it is too large to read. */
export function compareVersions(name: Name, before: Buffer | undefined, after: Buffer | undefined): DiffFile {
  if ([before, after].some((file) => file?.subarray(0, BINARY_PROBE_BYTES).includes(0)))
    return { ...withHunks(name, []), is_binary: true };
  if (before === undefined || after === undefined) return cutFile(name);
  const options = { context: CONTEXT_LINES, maxEditLength: CHANGED_LINES_MAX };
  const patch = structuredPatch('', '', before.toString(), after.toString(), '', '', options);
  return patch === undefined ? cutFile(name) : withHunks(name, patch.hunks);
}

export function cutFile(name: Name): DiffFile {
  return { ...withHunks(name, []), is_cut: true };
}

export function withHunks(name: Name, hunks: readonly StructuredPatchHunk[]): DiffFile {
  const count = (sign: string): number =>
    hunks.reduce((sum, { lines }) => sum + lines.filter((line) => line.startsWith(sign)).length, 0);
  return {
    ...name,
    is_binary: false,
    is_cut: false,
    additions: count('+'),
    deletions: count('-'),
    hunks: hunks.map(({ oldStart, newStart, lines }) => ({
      old_start: oldStart,
      new_start: newStart,
      lines,
    })),
  };
}
