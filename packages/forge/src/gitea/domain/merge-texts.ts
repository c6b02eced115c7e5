import { diffArrays } from 'diff';

/** The time for a diff grows with the square of its size, and the process does nothing else meanwhile. */
const CHANGED_LINES_MAX = 1_500;
/** Git takes a file with a NUL among its first bytes for binary, and does not merge it. */
const BINARY_PROBE_BYTES = 8_000;

/** Replaces the ancestor's lines from `from` up to, but without, `to`. */
interface Edit {
  readonly from: number;
  to: number;
  text: string;
}

/**
 * Whether git's three-way merge of a file has a conflict: the two sides change the same or adjacent lines in different ways.
 * Undefined when the changes are too large to tell.
 */
export function hasConflict(ancestor: Buffer, ours: Buffer, theirs: Buffer): boolean | undefined {
  if ([ancestor, ours, theirs].some((file) => file.subarray(0, BINARY_PROBE_BYTES).includes(0))) return true;
  const lines = linesOf(ancestor);
  const [left, right] = [editsOf(lines, linesOf(ours)), editsOf(lines, linesOf(theirs))];
  if (left === undefined || right === undefined) return undefined;
  return left.some((one) =>
    right.some(
      (other) =>
        one.from <= other.to &&
        other.from <= one.to &&
        (one.from !== other.from || one.to !== other.to || one.text !== other.text),
    ),
  );
}

/** Latin-1 keeps the bytes of every encoding apart. */
function linesOf(file: Buffer): string[] {
  return file.length === 0 ? [] : file.toString('latin1').split(/(?<=\n)/);
}

function editsOf(before: string[], after: string[]): Edit[] | undefined {
  const changes = diffArrays(before, after, { maxEditLength: CHANGED_LINES_MAX });
  if (changes === undefined) return undefined;
  const edits: Edit[] = [];
  let line = 0;
  for (const { added, removed, value } of changes) {
    if (added || removed) {
      const last = edits.at(-1);
      const edit = last?.to === line ? last : { from: line, to: line, text: '' };
      if (edit !== last) edits.push(edit);
      if (added) edit.text += value.join('');
      else edit.to += value.length;
    }
    if (!added) line += value.length;
  }
  return edits;
}
