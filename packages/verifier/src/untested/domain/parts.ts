/** Divides a change into the hunks that are reverted one by one. */
import { type proof as proofs, untested } from '@whoosh/contracts';
import { beginningOf } from '@whoosh/stdx';
import { findHunks, type Hunk } from '../../coverage/domain/hunks.ts';
import { type Change } from '../../proof/domain/change/change.ts';
import { type ChangedFile, linesOf } from '../../proof/domain/change/changed-file.ts';
import { codeLines, tokensOf } from '../../proof/domain/change/code-lines.ts';
import { isProductCode } from '../../proof/domain/change/product-files.ts';

export interface Part {
  readonly place: untested.Place;
  /** Returns the text of its file without it, by the path. */
  readonly revert: () => ReadonlyMap<string, string>;
  /** A run that misses one of these names says nothing about behaviour. */
  readonly names: ReadonlySet<string>;
}

type Files = Pick<Change, 'files' | 'product'>;

/** Returns undefined when there is nothing to say, and a result when the proof has reverted the only part already. */
export function planUntested(
  change: Files,
  { verdict, kind, cause, finding }: proofs.Proof,
): untested.UntestedChanges | 'needs_runs' | undefined {
  const hasNoRuns = cause === 'not_checked' || cause === 'no_test_check' || finding === 'not_run';
  const { length } = hasNoRuns || kind === 'refactoring' ? [] : findParts(change);
  if (length === 0) return undefined;
  const isProven = verdict === 'proven' && length === 1 && change.product.length === 1;
  return isProven ? { needed: 1, not_needed: 0, unknown: 0, not_tried: 0, places: [] } : 'needs_runs';
}

/** The largest part comes first, because the time limit often allows only a few runs. */
export function findParts({ files, product }: Files): Part[] {
  return files
    .filter((file) => file.after && !file.isOpaque && isProductCode(file))
    .filter((file) => product.some(({ path }) => path === file.path))
    .flatMap((file) => findHunks(file).flatMap((hunk) => partOf(file, hunk) ?? []))
    .toSorted(({ place: one }, { place: other }) => other.end_line - other.line - (one.end_line - one.line));
}

function partOf({ path, after }: ChangedFile, { line, removed, added }: Hunk): Part | undefined {
  const [old = [], now = []] = [removed, added].map((lines) => codeLines(path, lines.join('\n')));
  if (tokensOf(old.join('\n')).join() === tokensOf(now.join('\n')).join()) return undefined;
  const code = beginningOf((now[0] ?? old[0] ?? '').trim(), untested.CODE_CHARACTERS_MAX);
  const kind = now.length > 0 ? 'hunk' : 'deletion';
  const reverted = () => linesOf(after).toSpliced(line - 1, added.length, ...removed);
  return {
    place: { path, line, end_line: line + Math.max(0, added.length - 1), kind, code },
    names: new Set([...old, ...now].flatMap(tokensOf)),
    revert: () => new Map([[path, reverted().join('\n')]]),
  };
}
