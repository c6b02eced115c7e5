/** Reads what programs report about a commit. */
import * as z from 'zod';
import { type tasks } from '@whoosh/contracts';
import { combineChecks } from '../pull-requests/domain/combined-checks.ts';
import { isLastPage, PAGE_ITEMS } from './paging.ts';
import { parse } from './parse.ts';
import { type GiteaResponse } from './requests.ts';

/** With more checks, the commit never counts as successful, because nobody knows the rest. */
const STATUS_PAGES_MAX = 20;

const StatusDocument = z.object({
  status: z.string(),
  context: z.string(),
  description: z.string().nullish(),
  target_url: z.string().nullish(),
});
type StatusDocument = z.infer<typeof StatusDocument>;

/** Gitea's combined state covers only the checks of the page, so it is not read. */
const StatusPage = z.object({ statuses: z.array(StatusDocument).nullish() });

export interface CommitStatus {
  readonly checks: tasks.PullRequestView['checks'];
  readonly failed: readonly { readonly name: string; readonly description: string; readonly url: string }[];
  /** The names of all checks that have reported, with any state. */
  readonly reported: readonly string[];
}

/** @param path of the commit's combined status */
export async function readCommitStatus(
  get: (path: string) => Promise<GiteaResponse>,
  path: string,
): Promise<CommitStatus> {
  // Newest first. A check that reports meanwhile moves others to the next page, so a check can come twice.
  const found = new Map<string, StatusDocument>();
  let isComplete = false;
  for (let page = 1; page <= STATUS_PAGES_MAX && !isComplete; page++) {
    const response = await get(`${path}?limit=${PAGE_ITEMS}&page=${page}`);
    const statuses = parse(StatusPage, response).statuses ?? [];
    const known = found.size;
    for (const status of statuses) if (!found.has(status.context)) found.set(status.context, status);
    const header = response.headers['x-total-count'];
    const total = header === undefined ? undefined : Number(header);
    const facts = { link: undefined, total, items: statuses.length, received: found.size };
    isComplete = found.size === known || isLastPage(facts);
  }
  const all = [...found.values()];
  const states = all.map(({ status }) => status);
  const failed = all
    .filter(({ status }) => status === 'failure' || status === 'error')
    .map(({ context, description, target_url: url }) => ({
      name: context,
      description: description ?? '',
      url: url ?? '',
    }));
  return {
    checks: combineChecks(isComplete ? states : [...states, 'pending']),
    failed,
    reported: [...found.keys()],
  };
}
