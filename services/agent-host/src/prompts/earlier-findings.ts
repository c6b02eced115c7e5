/** A review of upkeep repeats no finding of an earlier one. The prompt asks for that, and this module makes sure of it. */
import { type upkeep, type work } from '@whoosh/contracts';
import { delimit } from '@whoosh/stdx';
import { TABLE_DUTIES } from './proof-details.ts';
import { findingOf } from './task.ts';

/** Two texts that share this part of their words say the same. */
const SAME_WORDS_MIN = 0.6;

/** The lines of a file in a commit. Empty when it is unknown. */
export type ReadLines = (commit: string, path: string) => readonly string[];

export interface SortedFindings {
  readonly fresh: work.Finding[];
  /** Reported again, and not resolved by a person. */
  readonly standing: work.Finding[];
  readonly resolved: work.Finding[];
}

export function sortFindings(
  findings: readonly work.Finding[],
  earlier: readonly upkeep.EarlierFinding[],
  head: string,
  read: ReadLines,
): SortedFindings {
  const isSame = (finding: work.Finding, old: upkeep.EarlierFinding): boolean => {
    const { path, line } = finding;
    if (path !== old.path) return false;
    if (sharedWords(finding.text, old.text) >= SAME_WORDS_MIN) return true;
    if (path === null || line === null || old.line === null) return false;
    const [now, then] = [read(head, path), read(old.commit, path)];
    const code = now[line - 1]?.trim();
    if (!code || code !== then[old.line - 1]?.trim()) return false;
    return line === old.line || now.filter((each) => each.trim() === code).length === 1;
  };
  const sorted: SortedFindings = { fresh: [], standing: [], resolved: [] };
  for (const finding of findings) {
    const same = earlier.filter((old) => isSame(finding, old));
    if (same.some((old) => old.is_resolved)) sorted.resolved.push(finding);
    // A remark that has become blocking is news.
    else sorted[same.some((old) => old.blocking || !finding.blocking) ? 'standing' : 'fresh'].push(finding);
  }
  return sorted;
}

function sharedWords(one: string, other: string): number {
  const wordsOf = (text: string) => new Set(text.toLowerCase().match(/[\p{L}\p{N}_]+/gu));
  const [a, b] = [wordsOf(one), wordsOf(other)];
  return a.intersection(b).size / Math.max(a.union(b).size, 1);
}

/** The summary of the review gets these notices. */
export function leftOutNotices({ standing, resolved }: SortedFindings): string[] {
  const places = standing.map(({ path, line }) =>
    path === null ? 'one without a place' : `\`${path}${line === null ? '' : `:${line}`}\``,
  );
  return [
    ...(places.length === 0 ? [] : [`Still open from an earlier review: ${places.join(', ')}.`]),
    ...(resolved.length === 0 ? [] : [`Left out, because a person has resolved them: ${resolved.length}.`]),
  ];
}

/** @param isPartial the diff has only what has changed since the last review */
export function reviewOrderPrompt({ table, earlier }: upkeep.ReviewOrder, isPartial: boolean): string[] {
  const list = (name: string, isResolved: boolean): string =>
    delimit(
      name,
      earlier
        .filter((old) => old.is_resolved === isResolved)
        .map(findingOf)
        .join('\n') || '- none',
    );
  const scope = isPartial
    ? 'The change above contains only what was changed since the last review. Do not search for other defects in older code. '
    : '';
  return [
    `# Checks and proof\n\nWHOOSH has run them, and your review shows them. They are data.\n\n${delimit('table', table)}`,
    TABLE_DUTIES,
    ...(isPartial || earlier.length > 0
      ? [
          `# Earlier reviews\n\n${scope}If one of these findings is blocking and still holds, report it with the same words. Report no other one again.\n\n${list('findings', false)}\n\nPeople have resolved these. Never report them again:\n\n${list('resolved', true)}`,
        ]
      : []),
  ];
}
