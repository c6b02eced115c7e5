/** Divides a change into the parts that are taken back one by one. */
import { type proof as proofs, untested } from '@whoosh/contracts';
import { type Change } from '../../proof/domain/change/change.ts';
import { type Block } from './blocks.ts';
import { diffFile, type FileDiff, type Hunk, takeBack } from './hunks.ts';
import { declaredBy, declaredIn, isProductCode, Moves } from './quiet.ts';
import { activeLines, linesIn, type SourceLine, wordsOf } from './source.ts';

const CLOSE_LINES_MAX = 10;
/** An agent states the kind of its change. A person's change has only a title, such as `refactor(cart): split the total`. */
const REFACTORING_TITLE = /^\W*(?:refactor|perf[(:])/i;
/** In a long line, the excerpt begins this far before the first changed character. */
const CONTEXT_CHARACTERS = 20;

/** The texts of the files without a part, by path. */
export type Edit = ReadonlyMap<string, string>;

export interface Part {
  readonly place: untested.Place;
  /** The number of its lines of code. */
  readonly size: number;
  /** Whether old code returns in its place, which can do the same in another way. */
  readonly replacesCode?: boolean;
  /** The ways to take it out. The next one is tried when one breaks the build. */
  readonly edits: () => readonly Edit[];
  /** A run that misses one of these names says nothing about behaviour. */
  readonly names: ReadonlySet<string>;
  /** The new functions and branches in it. They count only when the part as a whole is not named. */
  readonly inner: readonly Part[];
}

type Files = Pick<Change, 'files' | 'product'>;

/** Returns undefined when there is nothing to say, and a result when the proof has taken back the only part already. */
export function planUntested(
  change: Files,
  { verdict, kind, cause, finding }: proofs.Proof,
  title = '',
): untested.UntestedChanges | 'needs_runs' | undefined {
  const hasNoRuns = cause === 'not_checked' || cause === 'no_test_check' || finding === 'not_run';
  const isRefactoring = kind === 'refactoring' || (verdict !== 'proven' && REFACTORING_TITLE.test(title));
  if (hasNoRuns || isRefactoring) return undefined;
  const count = countParts(findParts(change));
  if (count === 0) return undefined;
  const isProven = verdict === 'proven' && count === 1 && change.product.length === 1;
  return isProven ? { needed: 1, not_needed: 0, unknown: 0, not_tried: 0, places: [] } : 'needs_runs';
}

function countParts(parts: readonly Part[]): number {
  return parts.reduce((sum, { inner }) => sum + 1 + countParts(inner), 0);
}

export function findParts(change: Files): Part[] {
  const paths = new Set(change.product.map(({ path }) => path));
  const files = change.files.filter((file) => paths.has(file.path) && isProductCode(file)).map(diffFile);
  const moves = new Moves(files);
  const hunks = files.flatMap((file) => file.hunks);
  const inNewCode = wordsOf(files.flatMap(({ standing }) => standing));
  // A constant for a new function is judged with that function.
  const servesNewCode = (hunk: Hunk) =>
    hunk.removed.length === 0 &&
    /^\S/.test(hunk.added[0]?.code ?? '') &&
    !declaredBy(hunk).isDisjointFrom(inNewCode);
  const active = new Set(hunks.filter((hunk) => moves.changesBehaviour(hunk) && !servesNewCode(hunk)));
  const quiet = hunks.filter((hunk) => !active.has(hunk));
  return [
    ...groupByNames([...active])
      .map((group) => partOfHunks(group, quiet, moves))
      .flatMap(withoutFrame),
    ...files.flatMap((file) => partsOfBlocks(file, file.standing, moves)),
  ];
}

/** A hunk that only adds several branches would count as one more place. */
function withoutFrame(part: Part): readonly Part[] {
  const innerSize = part.inner.reduce((sum, { size }) => sum + size, 0);
  return part.replacesCode || innerSize < part.size ? [part] : part.inner;
}

/** A hunk that declares a name only works together with those that use it. */
function groupByNames(hunks: readonly Hunk[]): Hunk[][] {
  const declared = new Map(hunks.map((hunk) => [hunk, declaredBy(hunk)]));
  const uses = (user: Hunk, owner: Hunk): boolean =>
    declared
      .get(owner)
      ?.values()
      .some((name) => user.names.has(name) && !declared.get(user)?.has(name)) === true;
  const locals = new Map(
    hunks.map((hunk) => [hunk, declaredIn(hunk.added).symmetricDifference(declaredIn(hunk.removed))]),
  );
  // Other functions of the file can have a local name too, so only a hunk close below counts.
  const follows = (user: Hunk, owner: Hunk): boolean => {
    const distance =
      (user.differences[0]?.at ?? 0) - (owner.added.at(-1)?.index ?? owner.differences[0]?.at ?? 0);
    const isClose = user.file === owner.file && distance >= 0 && distance <= CLOSE_LINES_MAX;
    return (
      isClose && !wordsOf([...user.added, ...user.removed]).isDisjointFrom(locals.get(owner) ?? new Set())
    );
  };
  const left = new Set(hunks);
  return Array.from(left, (first) => {
    const group = new Set([first]);
    for (const hunk of group) {
      left.delete(hunk);
      for (const other of left)
        if ([uses, follows].some((joins) => joins(hunk, other) || joins(other, hunk))) group.add(other);
    }
    return [...group];
  });
}

function partOfHunks(group: readonly Hunk[], quiet: readonly Hunk[], moves: Moves): Part {
  const sizeOf = ({ added, removed }: Hunk) =>
    Math.max(activeLines(added).length, activeLines(removed).length);
  const { file, added, removed, differences } = group.reduce((one, other) =>
    sizeOf(other) >= sizeOf(one) ? other : one,
  );
  const names = new Set(group.flatMap((hunk) => [...hunk.names]));
  // The old code needs its old imports, and some compilers reject the new ones when nothing uses them.
  const imports = quiet.filter((hunk) => !hunk.names.isDisjointFrom(names));
  const shown = activeLines(added).filter((each) => !moves.hasMoved([each]));
  const line = (differences[0]?.at ?? 0) + 1;
  const place: untested.Place =
    shown.length > 0
      ? placeOf(file.path, 'hunk', shown, activeLines(removed)[0])
      : { ...placeOf(file.path, 'deletion', activeLines(removed)), line, end_line: line };
  const size = group.reduce((sum, hunk) => sum + sizeOf(hunk), 0);
  const blocks = group.flatMap((hunk) => partsOfBlocks(hunk.file, hunk.added, moves));
  const whole = blocks.find((block) => block.size >= size);
  return {
    place: whole?.place ?? place,
    size,
    replacesCode: group.some((hunk) => activeLines(hunk.removed).length > 0),
    names,
    edits: () => [
      takeBack(group),
      ...(imports.length > 0 ? [takeBack([...group, ...imports])] : []),
      ...(whole?.edits() ?? []),
    ],
    inner: whole?.inner ?? blocks,
  };
}

/** Returns the outermost functions and branches that begin in these new lines, and have one of them in their bodies. */
function partsOfBlocks(
  file: Pick<FileDiff, 'path' | 'after'>,
  added: readonly SourceLine[],
  moves: Moves,
): Part[] {
  const active = activeLines(added);
  const isNew = (block: Block): boolean => {
    const own = linesIn(active, block);
    const body = own.filter(({ index }) => index > block.bodyLine || block.bodyLine === block.last);
    return (
      own[0]?.index === block.first &&
      body.length > 0 &&
      !moves.hasMoved(block.kind === 'function' ? body : own)
    );
  };
  const nest = (blocks: readonly Block[]): Part[] => {
    let end = -1;
    return blocks.flatMap((block): Part[] => {
      if (block.from <= end) return [];
      end = block.to;
      const own = linesIn(active, block);
      const place = placeOf(file.path, block.kind === 'function' ? 'function' : 'branch', own);
      const inner = nest(blocks.filter(({ from }) => from > block.from && from < block.to));
      return [{ place, size: own.length, names: new Set(), edits: () => empty(file, block), inner }];
    });
  };
  return nest(file.after.blocks.filter((block) => block.kind !== 'class' && isNew(block)));
}

function empty(
  { path, after: { text, syntax } }: Pick<FileDiff, 'path' | 'after'>,
  { kind, form, from, to }: Block,
): Edit[] {
  const bodies = syntax.empty({
    isFunction: kind === 'function',
    isCase: form === 'colon',
    body: text.slice(from, to),
  });
  return (form === 'bare' ? [' {}'] : bodies).map(
    (body) => new Map([[path, syntax.relax(text.slice(0, from) + body + text.slice(to))]]),
  );
}

function placeOf(
  path: string,
  kind: untested.Place['kind'],
  lines: readonly SourceLine[],
  replaced?: SourceLine,
): untested.Place {
  const [now = '', old = ''] = [lines[0], replaced].map((line) =>
    line?.code.trim().replaceAll(/[\s\p{Cc}]+/gu, ' '),
  );
  const max = untested.CODE_CHARACTERS_MAX;
  const changed = `${now}\n`.split('').findIndex((character, index) => character !== old[index]);
  const isLate = now.length > max && changed > max - CONTEXT_CHARACTERS;
  const code = isLate ? `…${now.slice(changed - CONTEXT_CHARACTERS)}` : now;
  return {
    path: path.slice(-untested.PATH_CHARACTERS_MAX).toWellFormed(),
    line: (lines[0]?.index ?? 0) + 1,
    end_line: (lines.at(-1)?.index ?? 0) + 1,
    kind,
    code: (code.length > max ? `${code.slice(0, max - 1)}…` : code).toWellFormed(),
  };
}
