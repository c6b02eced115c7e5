import { type untested } from '@whoosh/contracts';
import { NAMES_MAX, type Style } from './inline-text.ts';

export const UNTESTED_ROW = 'Untested changes';

/**
 * Returns the lines of the row about changes that no test needs. The row has no state, because it never blocks.
 *
 * @param filesUrl the address of the commit's files, without a final slash. With it, each place is a link in Markdown
 */
export function describeUntested(found: untested.UntestedChanges, style: Style, filesUrl?: string): string[] {
  const { needed, not_needed: notNeeded, unknown, not_tried: notTried } = found;
  const total = needed + notNeeded + unknown + notTried;
  const open = [unknown > 0 && `${unknown} unknown`, notTried > 0 && `${notTried} not tried in the time limit`]
    .filter(Boolean)
    .join(', ');
  const lead = `Tests need ${needed} of ${total} changed ${total === 1 ? 'place' : 'places'}${open && ` (${open})`}`;
  const shown = found.places.slice(0, NAMES_MAX).map((place) => describePlace(place, style, filesUrl));
  if (shown.length === 0) return [lead];
  const more = notNeeded > shown.length ? [`and ${notNeeded - shown.length} more`] : [];
  return [`${lead}. No test needs:`, ...shown, ...more];
}

function describePlace(place: untested.Place, style: Style, filesUrl: string | undefined): string {
  const { path, line, end_line: end, kind, code } = place;
  const name = style.name(`${path}:${line}`);
  const encoded = path
    .split('/')
    .map((part) => encodeURIComponent(part.toWellFormed()).replaceAll('(', '%28').replaceAll(')', '%29'));
  const link = `[${name}](${filesUrl}/${encoded.join('/')}#L${line}${end > line ? `-L${end}` : ''})`;
  return `${filesUrl === undefined ? name : link} ${kind === 'deletion' ? 'the removal of ' : ''}${style.name(code)}`;
}
