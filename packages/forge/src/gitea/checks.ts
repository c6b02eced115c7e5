/** Reads what CI reports about a commit. */
import * as z from 'zod';
import { type Checks } from '../model.ts';
import { Text } from './documents.ts';
import { type Api, Entries, pagePath, parse } from './http/api.ts';
import { isLastPage } from './http/paging.ts';

/** With more checks, the commit never counts as successful, because nobody knows the rest. */
const STATUS_PAGES_MAX = 20;
const FAILED: ReadonlySet<string> = new Set(['error', 'failure']);
const PASSED: ReadonlySet<string> = new Set(['success', 'warning', 'skipped']);

const StatusDocument = z.object({
  status: z.string(),
  context: z.string(),
  description: Text,
  target_url: Text,
});
/** Gitea's combined state covers only the checks of the page, so it is not read. */
const StatusPage = z.object({ statuses: Entries.optional() });

/** @param path of the commit's combined status */
export async function readChecks(api: Api, path: string): Promise<Checks> {
  // Newest first. A check that reports meanwhile moves others to the next page, so a check can come twice.
  const found = new Map<string, z.infer<typeof StatusDocument>>();
  let [hasEnded, hasUnreadable] = [false, false];
  for (let page = 1; page <= STATUS_PAGES_MAX && !hasEnded; page++) {
    const response = await api.send('GET', pagePath(path, page));
    const entries = parse(StatusPage, response).statuses ?? [];
    const statuses = api.readable(path, entries, StatusDocument);
    hasUnreadable ||= statuses.length < entries.length;
    const known = found.size;
    for (const status of statuses) if (!found.has(status.context)) found.set(status.context, status);
    const header = response.headers['x-total-count'];
    const total = header === undefined ? undefined : Number(header);
    hasEnded =
      found.size === known ||
      isLastPage({ link: undefined, total, items: entries.length, received: found.size });
  }
  const all = [...found.values()];
  const states = all.map(({ status }) => status);
  return {
    state: combineStates(hasEnded && !hasUnreadable ? states : [...states, 'pending']),
    failed: all
      .filter(({ status }) => FAILED.has(status))
      .map(({ context: name, description, target_url: url }) => ({ name, description, url })),
    reported: [...found.keys()],
  };
}

/** Gitea stores any word as a state. An unknown one counts as `pending`. */
export function combineStates(states: readonly string[]): Checks['state'] {
  if (states.length === 0) return 'none';
  if (states.some((state) => FAILED.has(state))) return 'failure';
  return states.every((state) => PASSED.has(state)) ? 'success' : 'pending';
}
