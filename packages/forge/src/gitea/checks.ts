/** Reads what CI reports about a commit. */
import * as z from 'zod';
import { type Checks } from '../model.ts';
import { isOwnCheck } from './domain/protections.ts';
import { Text } from './documents.ts';
import { type Api, Entries, pagePath, parse } from './http/api.ts';

/** With more checks, the commit never counts as successful, because nobody knows the rest. */
const STATUS_PAGES_MAX = 20;
const FAILED: ReadonlySet<string> = new Set(['error', 'failure']);
const PASSED: ReadonlySet<string> = new Set(['success', 'warning', 'skipped']);

const StatusDocument = z
  .object({ status: z.string(), context: z.string(), description: Text, target_url: Text })
  .transform(({ context, status, description, target_url: url }) => ({
    name: context,
    state: status,
    description,
    url,
  }));
type Status = z.infer<typeof StatusDocument>;

/** Gitea's combined state covers only the checks of the page, so it is not read. */
const StatusPage = z.object({ statuses: Entries.optional() });

/**
 * Versions count the checks in different ways, and a missed one could be a failure. So only a page without a new check ends the list.
 * @param path of the commit's combined status
 */
export async function readChecks(api: Api, path: string): Promise<Checks> {
  // Newest first. A check that reports meanwhile moves others to the next page, so a check can come twice.
  const found = new Map<string, Status>();
  let [hasEnded, hasUnreadable] = [false, false];
  for (let page = 1; page <= STATUS_PAGES_MAX && !hasEnded; page++) {
    const entries = parse(StatusPage, await api.send('GET', pagePath(path, page))).statuses ?? [];
    const statuses = api.readable(path, entries, StatusDocument);
    hasUnreadable ||= statuses.length < entries.length;
    const known = found.size;
    for (const status of statuses) found.getOrInsert(status.name, status);
    hasEnded = found.size === known;
  }
  return summarizeChecks([...found.values()], hasEnded && !hasUnreadable);
}

/** Gitea stores any word as a state. An unknown one counts as `pending`. */
export function summarizeChecks(all: readonly Status[], isComplete = true): Checks {
  const statuses = all.filter(({ name }) => !isOwnCheck(name));
  const failed = statuses
    .filter(({ state }) => FAILED.has(state))
    .map(({ name, description, url }) => ({ name, description, url }));
  const reported = statuses.map(({ name }) => name);
  if (failed.length > 0) return { state: 'failure', failed, reported };
  if (!isComplete || !statuses.every(({ state }) => PASSED.has(state)))
    return { state: 'pending', failed, reported };
  return { state: statuses.length === 0 ? 'none' : 'success', failed, reported };
}
