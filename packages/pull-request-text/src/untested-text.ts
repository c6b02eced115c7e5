import { type untested } from '@whoosh/contracts';
import { NAMES_MAX, type Style } from './inline-text.ts';

export const UNTESTED_ROW = 'Untested changes';

/**
 * Returns the lines of the row about changes that no test needs. The row has no state, because it never blocks.
 *
 * @param filesUrl the address of the commit's files, without a final slash. With it, each place is a link in Markdown
 */
export function describeUntested(found: untested.UntestedChanges, style: Style, filesUrl?: string): string[] {
  const { not_needed: notNeeded } = found;
  const lead = countPlaces(found, style);
  const shown = found.places.slice(0, NAMES_MAX).map((place) => describePlace(place, style, filesUrl));
  if (shown.length === 0) return [lead];
  const more = notNeeded > shown.length ? [`and ${notNeeded - shown.length} more`] : [];
  return [`${lead}. No test needs:`, ...shown, ...more];
}

/** The same for a search in any state. */
export function describeSearch(search: untested.Search, style: Style, filesUrl?: string): string[] {
  if (search.found) return describeUntested(search.found, style, filesUrl);
  return [summarizeSearch(search, style)];
}

export function summarizeSearch({ state, found, reason = '' }: untested.Search, style: Style): string {
  return {
    // This stays true in a merged pull request, which WHOOSH no longer edits.
    pending: 'No result so far. Nothing waits for this search',
    finished: found ? countPlaces(found, style) : 'No result',
    failed: `No result: the search could not run. ${style.text(reason)}`.trimEnd(),
    outdated: 'No result: the pull request has changed or ended',
  }[state];
}

function countPlaces(found: untested.UntestedChanges, style: Style): string {
  const { needed, not_needed: notNeeded, unknown, not_tried: notTried } = found;
  const total = needed + notNeeded + unknown + notTried;
  const open = [
    unknown > 0 && `${unknown} unknown`,
    notTried > 0 && `${notTried} not tried in the time limit`,
  ]
    .filter(Boolean)
    .join(', ');
  const lead = needed + notNeeded === 0 ? 'No result for' : `Tests need ${needed} of`;
  const missed = found.missed_test
    ? `. The test ${style.name(found.missed_test)} does not run or pass here`
    : '';
  return `${lead} ${total} changed ${total === 1 ? 'place' : 'places'}${open && ` (${open})`}${missed}`;
}

function describePlace(place: untested.Place, style: Style, filesUrl: string | undefined): string {
  const { path, line, kind, code } = place;
  const name = style.name(`${path}:${line}`);
  const link = filesUrl === undefined ? name : `[${name}](${placeUrl(place, filesUrl)})`;
  return `${link} ${kind === 'deletion' ? 'the removal of ' : ''}${style.name(code)}`;
}

export function placeUrl({ path, line, end_line: end }: untested.Place, filesUrl: string): string {
  const encoded = path
    .split('/')
    .map((part) => encodeURIComponent(part.toWellFormed()).replaceAll('(', '%28').replaceAll(')', '%29'));
  return `${filesUrl}/${encoded.join('/')}#L${line}${end > line ? `-L${end}` : ''}`;
}
