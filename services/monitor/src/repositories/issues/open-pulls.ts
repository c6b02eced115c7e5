/** Gitea runs git for each entry in its list of pull requests, but for none in its list of issues. So the search begins with that list. */
import { type ForgeRepository, type Issue, type PullRequest } from '@whoosh/forge';

/** With more candidates, one list is cheaper than a request for each. */
const SINGLE_READS_MAX = 5;

/** The open pull requests in the form of issues, without their branches. */
export async function listOpenAsIssues(remote: ForgeRepository): Promise<Issue[]> {
  const { isEmpty, isMirror, hasPullRequests } = await remote.get();
  if (isEmpty || isMirror || !hasPullRequests) return [];
  const pages = await Array.fromAsync(remote.issues.list({ onlyOpen: true, withPulls: 'only' }));
  return pages.flatMap(({ pulls }) => pulls);
}

/**
 * Reads those of the open pull requests that close the issue.
 *
 * @param closedBy the pull requests that close the issue according to the server, which can have closing words of its own
 */
export async function readClosing(
  { pulls }: ForgeRepository,
  open: readonly Issue[],
  issue: number,
  closedBy: readonly number[],
): Promise<PullRequest[]> {
  const numbers = open
    .filter(
      ({ number, pullRequest }) => pullRequest?.closes.includes(issue) === true || closedBy.includes(number),
    )
    .map(({ number }) => number);
  if (numbers.length > SINGLE_READS_MAX)
    return (await pulls.listOpen()).filter(({ number }) => numbers.includes(number));
  const found = await Promise.all(numbers.map((number) => pulls.find(number)));
  return found.flatMap((pull) => (pull?.state === 'open' ? pull : []));
}
