/** The search for the changes of an agent's commit that no test needs: which one counts, when it begins, and what its readers get. */
import { type taskDetails, type untested } from '@whoosh/contracts';
import {
  describeSearch,
  placeUrl,
  PLAIN,
  shortCommit,
  type Style,
  summarizeSearch,
} from '@whoosh/pull-request-text';
import { type Instant, isoTime } from '@whoosh/stdx';
import { type NewFeedback } from '../../tasks/domain/feedback.ts';
import { filesUrl } from '../../tasks/domain/forge-urls.ts';
import { isDone, type SubmittedResult } from './evidence.ts';

/** Until then, a search would compete with the start of the reviewer, or the merge of a step would end it. */
export const SETTLE_MS = 30_000;
/** An attempt stores each source once, so it has at most one such round. */
export const FIX_SOURCE = 'untested-changes';
const FIX_HINT = 'With `untested_changes: fix`, the first such places go back to the agent for one round';

type Result = Pick<SubmittedResult, 'outcome' | 'head'> & { readonly search?: untested.Search | undefined };
type Issue = Parameters<typeof filesUrl>[0];
export type Searched<Of> = Of & { readonly head: string; readonly search: untested.Search };

/** Returns the result with the search of the newest commit. A round that changes nothing repeats only a search that has given no result. */
export function findSearched<Of extends Result>(results: readonly Of[]): Searched<Of> | undefined {
  const head = results.findLast(isDone)?.head;
  const same = results.filter((one): one is Searched<Of> => one.head === head && one.search !== undefined);
  return same.find(({ search: { state } }) => state === 'finished' || state === 'pending') ?? same.at(-1);
}

/**
 * Returns no lines when the table gets no row.
 *
 * @param change the commit whose proof and review count
 */
export function untestedLines(
  issue: Issue,
  results: readonly Result[],
  change: string,
  style: Style,
): string[] {
  const searched = findSearched(results);
  if (searched === undefined) return [];
  const { head, search } = searched;
  const mayFix = search.mode === 'fix' && (search.state === 'pending' || Boolean(search.found?.not_needed));
  const lines = [...describeSearch(search, style, filesUrl(issue, head)), ...(mayFix ? [FIX_HINT] : [])];
  return head === change || !search.found
    ? lines
    : [`For the earlier commit ${shortCommit(head)}:`, ...lines];
}

export function searchView(issue: Issue, results: readonly Result[]): taskDetails.TaskEvidence['untested'] {
  const searched = findSearched(results);
  if (searched === undefined) return undefined;
  const { head: commit, search } = searched;
  const files = filesUrl(issue, commit);
  const places = (search.found?.places ?? []).map((one) => ({
    ...one,
    ...(files && { url: placeUrl(one, files) }),
  }));
  return { commit, state: search.state, summary: summarizeSearch(search, PLAIN), places };
}

/** Returns undefined unless the repository asks for a round, and a place is named. */
export function fixFeedback({ mode, found }: untested.Search, now: Instant): NewFeedback | undefined {
  if (mode !== 'fix' || found === undefined || found.places.length === 0) return undefined;
  // The prompt lists the places as data. People read this text too, as a quote in the agent's answer.
  const body = 'Changes that no test needs: test each place, remove it, or say why it stays.';
  return {
    kind: 'comment',
    sourceId: FIX_SOURCE,
    author: null,
    body,
    path: null,
    line: null,
    createdAt: isoTime(now),
  };
}
