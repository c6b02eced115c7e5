/** Reads who set and removed labels of an issue, and who reopened it. */
import { type Instant } from '@whoosh/stdx';
import { type TimelineEvent } from '../intake/triggers/domain/trigger.ts';
import { type TimelineDocument, TimelineDocuments } from './documents.ts';
import { GiteaError } from './gitea-error.ts';
import { PAGE_ITEMS } from './paging.ts';
import { parse } from './parse.ts';
import { type GiteaResponse, serverTimeOf } from './requests.ts';

/** No issue that people still read is longer. Beyond it, nobody knows who set a label, so nothing starts. */
const TIMELINE_PAGES_MAX = 200;

/** Oldest first. */
export interface Timeline {
  readonly events: readonly TimelineEvent[];
  /** The newest entry of any kind; 0 without entries. */
  readonly newestEntry: number;
  /** When the first page was read: a later change can be missing. */
  readonly serverTime: Instant | undefined;
}

/**
 * Reads all pages. Their headers do not tell which page is the last one: Gitea counts only the entries of the page, without those that the
 * user may not see. Old servers ignore `page` and return everything each time, so a page without new entries ends the list too.
 */
export async function readTimeline(
  get: (path: string) => Promise<GiteaResponse>,
  path: string,
): Promise<Timeline> {
  const entries = new Map<number, TimelineDocument>();
  let serverTime: Instant | undefined;
  for (let page = 1; page <= TIMELINE_PAGES_MAX; page++) {
    const response = await get(`${path}?limit=${PAGE_ITEMS}&page=${page}`);
    if (page === 1) serverTime = serverTimeOf(response);
    const known = entries.size;
    for (const entry of parse(TimelineDocuments, response)) entries.set(entry.id, entry);
    if (entries.size > known) continue;
    // Gitea sorts by time. After its clock was set back, only the ids tell the order.
    const inOrder = [...entries.values()].toSorted((a, b) => a.id - b.id);
    return {
      events: inOrder.flatMap(toTimelineEvent),
      newestEntry: Math.max(0, ...entries.keys()),
      serverTime,
    };
  }
  const reason = `the timeline has more than ${TIMELINE_PAGES_MAX} pages`;
  throw new GiteaError({ method: 'GET', path, status: 200, reason });
}

/** The body of a label entry is `1` when the label was set, and empty when it was removed. A deleted label has no name. */
function toTimelineEvent({
  id: entry,
  created_at: createdAt,
  type,
  user,
  body,
  label,
}: TimelineDocument): TimelineEvent[] {
  const common = { entry, at: Date.parse(createdAt), user };
  if (type === 'reopen') return [{ ...common, type: 'reopened' }];
  if (type !== 'label' || label === null || label === undefined) return [];
  const change = body === '1' ? 'label_set' : 'label_removed';
  return [{ ...common, type: change, labelId: label.id, label: label.name }];
}
