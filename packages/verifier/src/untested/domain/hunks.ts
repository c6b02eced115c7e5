/** Divides the change of one file into hunks that can be taken back alone. */
import { diffArrays } from 'diff';
import { type ChangedFile } from '../../proof/domain/change/changed-file.ts';
import { type Block, depthOf } from './blocks.ts';
import { ATTRIBUTE, linesIn, readSource, type Source, type SourceLine, wordsOf } from './source.ts';

/** A file with more changed lines is one hunk. */
const CHANGED_LINES_MAX = 2_000;

/** What follows the last line that both sides have. */
interface Difference {
  /** The index in the new file at which the removed lines belong. */
  readonly at: number;
  readonly added: readonly SourceLine[];
  readonly removed: readonly SourceLine[];
}

export interface Hunk {
  readonly file: Pick<FileDiff, 'path' | 'after'>;
  readonly differences: readonly Difference[];
  readonly added: readonly SourceLine[];
  readonly removed: readonly SourceLine[];
  /** Its words that only one version of the file has. */
  readonly names: ReadonlySet<string>;
}

export interface FileDiff {
  readonly path: string;
  readonly after: Source;
  readonly hunks: readonly Hunk[];
  /** The lines of new functions and classes. They are in no hunk, because their callers would not load without them. */
  readonly standing: readonly SourceLine[];
}

export function diffFile({ path, before: oldText, after: newText }: ChangedFile): FileDiff {
  const [before, after] = [readSource(path, oldText ?? ''), readSource(path, newText ?? '')];
  const hasFunctions = after.blocks.some(({ kind }) => kind === 'function');
  const standing = new Set(
    oldText === undefined && hasFunctions ? after.lines : linesOfOwnNames(after, before),
  );
  // A function that is gone does nothing by itself, and returns with the code that called it.
  const gone = new Set(newText === undefined ? before.lines : linesOfOwnNames(before, after));
  const old = before.lines.map((line): SourceLine =>
    gone.has(line) ? { ...line, role: 'declaration' } : line,
  );
  const differences = findDifferences(
    old,
    after.lines.filter((line) => !standing.has(line)),
  );
  const oneSided = wordsOf(before.lines).symmetricDifference(wordsOf(after.lines));
  const file = { path, after };
  const hunks = [true, false].flatMap((isDeclaration) => {
    const only = (lines: readonly SourceLine[]) =>
      lines.filter(({ role }) => (role === 'declaration') === isDeclaration);
    const own = differences.map(({ at, added, removed }) => ({
      at: only(added)[0]?.index ?? at,
      added: only(added),
      removed: only(removed),
    }));
    return joinUnbalanced(own.filter(({ added, removed }) => added.length + removed.length > 0)).map(
      (joined): Hunk => {
        const [added, removed] = [
          joined.flatMap((each) => each.added),
          joined.flatMap((each) => each.removed),
        ];
        return {
          file,
          differences: joined,
          added,
          removed,
          names: wordsOf([...added, ...removed]).intersection(oneSided),
        };
      },
    );
  });
  return { ...file, hunks, standing: [...standing] };
}

/** The lines of the functions and classes whose names the other version lacks, with their attributes. */
function linesOfOwnNames({ blocks, lines }: Source, other: Source): SourceLine[] {
  const known = new Set(other.blocks.map(({ name }) => name));
  const withAttributes = ({ first, last }: Block): SourceLine[] => {
    const above = lines.findLast(({ index, shape }) => index < first && !ATTRIBUTE.test(shape));
    return linesIn(lines, { first: (above?.index ?? -1) + 1, last });
  };
  return blocks.filter(({ name }) => name !== undefined && !known.has(name)).flatMap(withAttributes);
}

function findDifferences(before: readonly SourceLine[], after: readonly SourceLine[]): Difference[] {
  const keysOf = (lines: readonly SourceLine[]) =>
    lines.map(({ code, role }) => `${role === 'declaration'} ${code}`);
  const changes = diffArrays(keysOf(before), keysOf(after), { maxEditLength: CHANGED_LINES_MAX });
  if (changes === undefined) return [{ at: 0, added: after, removed: before }];
  const [old, now] = [[...before], [...after]];
  let present = { at: 0, added: [] as SourceLine[], removed: [] as SourceLine[] };
  const all = [present];
  for (const { added, removed, count } of changes) {
    const [left, right] = [added ? [] : old.splice(0, count), removed ? [] : now.splice(0, count)];
    if (added) present.added.push(...right);
    else if (removed) present.removed.push(...left);
    else all.push((present = { at: (right.at(-1)?.index ?? 0) + 1, added: [], removed: [] }));
  }
  return all;
}

/** A difference that opens a bracket only works with the one that closes it. */
function joinUnbalanced(differences: readonly Difference[]): Difference[][] {
  const depthIn = (lines: readonly SourceLine[]) => depthOf(lines.map(({ shape }) => shape).join(''));
  const groups: Difference[][] = [];
  let depth = 0;
  for (const difference of differences) {
    if (depth === 0) groups.push([]);
    groups.at(-1)?.push(difference);
    depth += depthIn(difference.added) - depthIn(difference.removed);
  }
  return groups;
}

/** Returns the texts of the files without these hunks, by path. */
export function takeBack(hunks: readonly Hunk[]): Map<string, string> {
  const texts = Map.groupBy(hunks, ({ file }) => file)
    .entries()
    .map(([{ path, after }, own]): [string, string] => {
      const added = new Set(own.flatMap((hunk) => hunk.added.map(({ index }) => index)));
      const returning = Map.groupBy(
        own.flatMap(({ differences }) => differences),
        ({ at }) => at,
      );
      const oldAt = (index: number): string[] =>
        (returning.get(index) ?? [])
          .flatMap(({ removed }) => removed)
          .toSorted((one, other) => one.index - other.index)
          .map(({ text }) => text);
      const lines = after.text.split('\n');
      const kept = lines.flatMap((line, index) => [...oldAt(index), ...(added.has(index) ? [] : [line])]);
      return [path, after.syntax.relax([...kept, ...oldAt(lines.length)].join('\n'))];
    });
  return new Map(texts);
}
