import { type untested } from '@whoosh/contracts';
import { NAMES_MAX, placeUrl, someOf, type Style } from './rows/index.ts';

export const UNTESTED_ROW = 'Untested changes';

/**
 * Returns the lines of the row about changes that no test needs. The row has no state, because it never blocks.
 *
 * @param filesUrl the address of the commit's files, without a final slash. With it, each place is a link in Markdown
 */
export function describeUntested(found: untested.UntestedChanges, style: Style, filesUrl?: string): string[] {
  const { not_needed: notNeeded } = found;
  const lead = countPlaces(found);
  const shown = found.places.slice(0, NAMES_MAX).map((place) => describePlace(place, style, filesUrl));
  const unconfirmed = describeUnconfirmed(found, style, shown.length === 0 ? filesUrl : undefined);
  if (shown.length === 0) return [lead, ...unconfirmed];
  const more = notNeeded > shown.length ? [`and ${notNeeded - shown.length} more`] : [];
  return [
    `${lead}. The tests still pass when ${notNeeded === 1 ? 'it is' : 'one is'} reverted:`,
    ...shown,
    ...more,
    ...unconfirmed,
  ];
}

/** Whether the row has something to report: a place, or a search that could not run. */
export function reportsUntested({
  state,
  found,
}: Partial<Pick<untested.Search, 'state' | 'found'>>): boolean {
  return state === 'failed' || Boolean(found?.not_needed) || found?.unconfirmed !== undefined;
}

/** The same for a search in any state. */
export function describeSearch(search: untested.Search, style: Style, filesUrl?: string): string[] {
  if (search.found) return describeUntested(search.found, style, filesUrl);
  return [summarizeSearch(search, style)];
}

export function summarizeSearch({ state, found, reason = '' }: untested.Search, style: Style): string {
  return {
    // This stays true in a merged pull request, which WHOOSH no longer edits.
    pending: 'No result so far. The search runs in the background while the pull request is open',
    finished: found ? [countPlaces(found), ...describeUnconfirmed(found, style)].join('. ') : 'No result',
    failed: `No result: the search could not run. ${style.text(reason)}`.trimEnd(),
    outdated: 'No result: the pull request has changed or ended',
  }[state];
}

function countPlaces(found: untested.UntestedChanges): string {
  const { needed, not_needed: notNeeded, unknown, not_tried: notTried } = found;
  const total = needed + notNeeded + unknown + notTried;
  const open = [
    unknown > 0 && `${unknown} unknown`,
    notTried > 0 && `${notTried} not tried in the time limit`,
  ]
    .filter(Boolean)
    .join(', ');
  const all = `${total} ${total === 1 ? 'change' : 'changes'}`;
  const [count, state] = notNeeded > 0 ? [notNeeded, 'untested'] : [needed, 'tested'];
  const lead =
    count === 0 ? `No result for ${all}` : `${count} of ${all} ${count === 1 ? 'is' : 'are'} ${state}`;
  return `${lead}${open && ` (${open})`}`;
}

function describeUnconfirmed(
  { unconfirmed }: untested.UntestedChanges,
  style: Style,
  filesUrl?: string,
): string[] {
  if (unconfirmed === undefined) return [];
  const places = someOf(
    unconfirmed.places.map((place) => linkTo(place, style, filesUrl)),
    String,
    ', ',
  );
  return [
    `The test ${style.name(unconfirmed.test)} does not run or fails here, and no passing test needs ${places}`,
  ];
}

function linkTo(place: untested.Place, style: Style, filesUrl: string | undefined): string {
  const name = style.name(`${place.path}:${place.line}`);
  return filesUrl === undefined ? name : `[${name}](${placeUrl(place, filesUrl)})`;
}

function describePlace(place: untested.Place, style: Style, filesUrl: string | undefined): string {
  const { kind, code } = place;
  return `${linkTo(place, style, filesUrl)} ${kind === 'deletion' ? 'the removal of ' : ''}${style.name(code)}`;
}
