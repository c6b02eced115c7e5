/** Reads who set and removed the labels of an issue, who reopened it, which pull requests close it, and which reviews were dismissed. */
import * as z from 'zod';
import { type Instant } from '@whoosh/stdx';
import { type Timeline, type TimelineEvent } from '../model.ts';
import { Author, LabelDocument, orElse, Text, Time } from './documents.ts';
import { type Api, Entries, pagePath, parse } from './http/api.ts';
import { giteaError } from './http/errors.ts';
import { responseTime } from './http/requests.ts';

/** Gitea returns all comments of an issue at once, and each can have several megabytes. */
export const DISCUSSION_BYTES_MAX = 32 * 1_048_576;
/** No issue that people still read is longer. Beyond it, nobody knows who set a label, so nothing starts. */
const TIMELINE_PAGES_MAX = 200;
/** Gitea shows a deleted account as the user `Ghost`. */
const GHOST_ID = -1;

const EntryDocument = z.object({
  id: z.number(),
  created_at: Time,
  type: z.string(),
  // An entry with an unreadable user must stay, or an earlier entry of a trusted user would decide.
  user: Author.catch(null),
  body: Text,
  label: LabelDocument.nullish(),
  review_id: orElse(z.number(), 0),
  ref_action: Text,
  ref_issue: z
    .object({ number: z.number(), pull_request: z.object({}), repository: z.object({ id: z.number() }) })
    .optional()
    .catch(undefined),
});
type Entry = z.infer<typeof EntryDocument>;

export async function readTimeline(api: Api, path: string, repositoryId: number): Promise<Timeline> {
  const { entries, serverTime } = await readEntries(api, path);
  const closedBy = entries.flatMap(({ ref_action: action, ref_issue: pull }) =>
    action === 'closes' && pull?.repository.id === repositoryId ? [pull.number] : [],
  );
  const newestEntry = entries.at(-1)?.id ?? 0;
  return { events: entries.flatMap(toEvent), newestEntry, closedBy: [...new Set(closedBy)], serverTime };
}

/** The ids of the reviews that a person has dismissed. */
export async function readDismissals(api: Api, path: string): Promise<Set<number>> {
  const { entries } = await readEntries(api, path);
  return new Set(entries.flatMap(({ type, review_id: id }) => (type === 'dismiss_review' ? [id] : [])));
}

/**
 * The headers do not tell which page is the last one: Gitea counts only the entries of the page, without those that the user may not see.
 * Old servers ignore `page` and return everything each time, so a page without new entries ends the list too.
 */
async function readEntries(
  api: Api,
  path: string,
): Promise<{ entries: Entry[]; serverTime: Instant | undefined }> {
  const entries = new Map<number, Entry>();
  let serverTime: Instant | undefined;
  for (let page = 1; page <= TIMELINE_PAGES_MAX; page++) {
    const response = await api.with({ bytesMax: DISCUSSION_BYTES_MAX }).send('GET', pagePath(path, page));
    if (page === 1) serverTime = responseTime(response);
    const known = entries.size;
    // Gitea sends null for a reference to a deleted issue, which is no problem.
    const present = parse(Entries, response).filter((entry) => entry !== null);
    for (const entry of api.readable(path, present, EntryDocument)) entries.set(entry.id, entry);
    if (entries.size > known) continue;
    // Gitea sorts by time. After its clock was set back, only the ids tell the order.
    return { entries: [...entries.values()].toSorted((a, b) => a.id - b.id), serverTime };
  }
  const reason = `the timeline has more than ${TIMELINE_PAGES_MAX} pages`;
  throw giteaError({ method: 'GET', path, status: 200, reason });
}

/** The body of a label entry is `1` when the label was set, and empty when it was removed. A deleted label has no name. */
function toEvent({ id: entry, created_at: at, type, user, body, label }: Entry): TimelineEvent[] {
  const common = { entry, at, user: user === null || user.id === GHOST_ID ? null : user.login };
  if (type === 'reopen') return [{ ...common, type: 'reopened' }];
  if (type !== 'label' || !label) return [];
  return [
    { ...common, type: body === '1' ? 'label_set' : 'label_removed', labelId: label.id, label: label.name },
  ];
}
