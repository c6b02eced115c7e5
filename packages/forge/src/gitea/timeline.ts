/** Reads who did what on an issue or pull request, which pull requests close it, and which reviews were dismissed. */
import * as z from 'zod';
import { type Instant, parseJson } from '@whoosh/stdx';
import { type Activity, type Timeline, type TimelineEvent } from '../model.ts';
import { Author, Flag, LabelDocument, OptionalTime, orElse, Text, Time } from './documents.ts';
import { Entries, pagePath, parse } from './http/api.ts';
import { giteaError, recover } from './http/errors.ts';
import { PAGE_ITEMS } from './http/paging.ts';
import { responseTime } from './http/requests.ts';
import { type RepositoryScope } from './scope.ts';

/** Gitea returns all comments of an issue at once, and each can have several megabytes. */
export const DISCUSSION_BYTES_MAX = 32 * 1_048_576;
/** No issue that people still read is longer. Beyond it, nobody knows who set a label, so nothing starts. */
const TIMELINE_PAGES_MAX = 200;
/** A longer response could be a first page, if the server has been upgraded since it last sent whole timelines. */
const SHORT_ENTRIES_MAX = 20;
/** Gitea shows a deleted account as the user `Ghost`. */
const GHOST_ID = -1;

const EntryDocument = z.object({
  id: z.number(),
  created_at: Time,
  updated_at: OptionalTime,
  type: z.string(),
  // An entry with an unreadable user must stay, or an earlier entry of a trusted user would decide.
  user: Author.catch(null),
  body: Text,
  label: LabelDocument.nullish(),
  assignee: Author.catch(null),
  removed_assignee: Flag,
  review_id: orElse(z.number(), 0),
  ref_action: Text,
  ref_issue: z
    .object({ number: z.number(), pull_request: z.object({}), repository: z.object({ id: z.number() }) })
    .optional()
    .catch(undefined),
});
type Entry = z.infer<typeof EntryDocument>;

/** The new commits, oldest first. After a forced push, the old and the new head. */
const PushDocument = z.object({ is_force_push: Flag, commit_ids: orElse(z.array(z.string()), []) });

export async function readTimeline(scope: RepositoryScope, number: number): Promise<Timeline> {
  const { entries, serverTime } = await readEntries(scope, number);
  const closedBy = entries.flatMap(({ ref_action: action, ref_issue: pull }) =>
    action === 'closes' && pull?.repository.id === scope.id ? [pull.number] : [],
  );
  const newestEntry = entries.at(-1)?.id ?? 0;
  const closer = entries.findLast(({ type }) => type === 'close')?.user;
  const titleEditor = entries.findLast(({ type }) => type === 'change_title')?.user;
  return {
    events: entries.flatMap(toEvent),
    activity: entries.flatMap((entry) => toActivity(entry) ?? []),
    hasDependencies: entries.some(({ type }) => type === 'add_dependency'),
    newestEntry,
    closedBy: [...new Set(closedBy)],
    closer: closer == null || closer.id === GHOST_ID ? null : closer.login,
    ...(titleEditor !== undefined && { titleEditor }),
    serverTime,
  };
}

/** By the id of a review: its entry, and the entry with which a person has dismissed it. */
export async function readReviewEntries(
  scope: RepositoryScope,
  number: number,
): Promise<Record<'submitted' | 'dismissed', Map<number, number>>> {
  const { entries } = await readEntries(scope, number);
  const ofType = (wanted: string) =>
    new Map(entries.filter(({ type }) => type === wanted).map(({ review_id: review, id }) => [review, id]));
  return { submitted: ofType('review'), dismissed: ofType('dismiss_review') };
}

/**
 * The headers do not tell which page is the last one: Gitea counts only the entries of the page, without those that the user may not see.
 * Old servers ignore `page` and return everything each time, so a page without new entries ends the list too. Without `page`, some servers
 * send the first page, and others the whole timeline. Then one request is enough.
 */
async function readEntries(
  scope: RepositoryScope,
  number: number,
): Promise<{ entries: Entry[]; serverTime: Instant | undefined }> {
  const { api, session } = scope;
  const path = await scope.path(`issues/${number}/timeline`);
  const entries = new Map<number, Entry>();
  const limited = api.with({ bytesMax: DISCUSSION_BYTES_MAX });
  const read = (page: number) => limited.send('GET', pagePath(path, page));
  const whole = (await session.lists.sendsWholeTimelines(api))
    ? await limited.send('GET', `${path}?limit=${PAGE_ITEMS}`).catch(recover(undefined, 'too_large'))
    : undefined;
  const isWhole = whole !== undefined && parse(Entries, whole).length <= SHORT_ENTRIES_MAX;
  // A timeline with an entry needs at least two pages.
  const first = whole === undefined ? await Promise.all([read(1), read(2)]) : [whole];
  const times = first.flatMap((response) => responseTime(response) ?? []);
  const serverTime = times.length === 0 ? undefined : Math.min(...times);
  for (let page = 1; page <= TIMELINE_PAGES_MAX; page++) {
    const response = first[page - 1] ?? (await read(page));
    const known = entries.size;
    // Gitea sends null for a reference to a deleted issue, which is no problem.
    const present = parse(Entries, response).filter((entry) => entry !== null);
    for (const entry of api.readable(path, present, EntryDocument)) entries.set(entry.id, entry);
    if (entries.size > known && !isWhole) continue;
    if (entries.size > 1 && entries.size <= SHORT_ENTRIES_MAX)
      await session.lists.sendsWholeTimelines(api, path);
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

function toActivity({ id: entry, created_at: at, type, user, body, ...rest }: Entry): Activity | undefined {
  const common = { entry, at, user: user?.id === GHOST_ID ? null : user };
  const { assignee: target, removed_assignee: isRemoved } = rest;
  const text = { body, updatedAt: rest.updated_at ?? at };
  if (type === 'comment') return { ...common, ...text, type };
  if (type === 'review') return { ...common, ...text, type, reviewId: rest.review_id };
  if (type === 'pull_push') return { ...common, type: 'pushed', ...parsePush(body) };
  // A request to a team has no assignee.
  if (target === null) return undefined;
  if (type === 'assignees') return { ...common, type: isRemoved ? 'unassigned' : 'assigned', target };
  if (type !== 'review_request') return undefined;
  return { ...common, type: isRemoved ? 'review_request_removed' : 'review_requested', target };
}

function parsePush(body: string): { head: string | null; isForced: boolean } {
  const push = PushDocument.safeParse(parseJson(body)).data;
  return { head: push?.commit_ids.at(-1) ?? null, isForced: push?.is_force_push ?? true };
}
