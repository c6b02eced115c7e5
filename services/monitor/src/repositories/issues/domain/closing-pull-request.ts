/** Finds another pull request for the same issue, so that people do not get two. */
import { type Issue, type PullRequest, type User } from '@whoosh/forge';
import { isBranchOf } from '../../../base/domain/branch-name.ts';

/** Everybody can write the text of a pull request, and WHOOSH reads each of these issues. */
const ISSUES_MAX = 20;

/**
 * The first of these pull requests that closes the issue. Those of WHOOSH's own attempts do not count: the monitor closes the earlier ones
 * itself. Those without a branch in this repository do not count either: everybody can open one, and would stop the work.
 *
 * @param closedBy the pull requests that close the issue according to the server, which can have closing words of its own
 */
export function closingPullRequest<
  Pull extends Pick<PullRequest, 'number' | 'author' | 'headBranch' | 'closes'>,
>(
  pulls: readonly Pull[],
  issue: number,
  closedBy: readonly number[],
  ownUser: User | undefined,
): Pull | undefined {
  return pulls.find(({ number, author, headBranch, closes }) => {
    const isByOwnUser = ownUser !== undefined && author?.id === ownUser.id;
    if (headBranch === null || isBranchOf(headBranch, issue, isByOwnUser)) return false;
    return closes.includes(issue) || closedBy.includes(number);
  });
}

/**
 * The issues that may start now, because these pull requests were closed without a merge. Every issue that they name counts, because the
 * closing words of the server are unknown.
 */
export function releasedIssues(
  changed: readonly Pick<Issue, 'title' | 'body' | 'state' | 'pullRequest'>[],
): number[] {
  const released = changed.flatMap(({ title, body, state, pullRequest: pull }) => {
    if (state !== 'closed' || pull === null || pull.isMerged) return [];
    const named = Array.from(`${title}\n${body}`.matchAll(/#(\d{1,9})\b/g), ([, number]) => Number(number));
    return [...new Set([...pull.closes, ...named])].slice(0, ISSUES_MAX);
  });
  return [...new Set(released)];
}
