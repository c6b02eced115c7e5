import { structuredPatch } from 'diff';
import { type ChangedFile, linesOf } from '../../proof/domain/change/changed-file.ts';

/** A file with more changed lines is one hunk. */
const CHANGED_LINES_MAX = 2_000;

export interface Hunk {
  /** The number of its first line in the changed file. For a deletion, the line that follows it. */
  readonly line: number;
  readonly removed: readonly string[];
  readonly added: readonly string[];
}

export function findHunks({ before = '', after = '' }: ChangedFile): Hunk[] {
  const options = { context: 0, stripTrailingCr: true, maxEditLength: CHANGED_LINES_MAX };
  const patch = structuredPatch('', '', before, after, '', '', options);
  if (patch === undefined) return [{ line: 1, removed: linesOf(before), added: linesOf(after) }];
  return patch.hunks.map(({ newStart, lines }) => {
    const marked = (sign: string) => lines.flatMap((line) => (line.startsWith(sign) ? line.slice(1) : []));
    return { line: newStart, removed: marked('-'), added: marked('+') };
  });
}
