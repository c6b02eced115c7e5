/** Finds another pull request for the same issue, so that people do not get two. */
import { isBranchOf } from '../../../tasks/domain/work.ts';

interface PullRequestText {
  readonly title: string;
  readonly body?: string | null | undefined;
  readonly head: { readonly ref: string; readonly repo_id?: number | null | undefined };
  readonly base: { readonly repo_id?: number | null | undefined };
}

/** The words with which Gitea closes an issue after a merge. */
const CLOSING = /\b(?:close[sd]?|fix(?:e[sd])?|resolve[sd]?):?\s+#(\d{1,9})\b/gi;
/** Everybody can write the text of a pull request, and WHOOSH reads each of these issues. */
const ISSUES_MAX = 20;

/**
 * The first of these pull requests that closes the issue. Those of WHOOSH's own attempts do not count: the monitor closes the earlier ones
 * itself. Those from forks do not count either, nor those without a branch (`git push origin HEAD:refs/for/main/topic`): everybody can open
 * one, and would stop the work.
 */
export function closingPullRequest<Pull extends PullRequestText>(
  pulls: readonly Pull[],
  issue: number,
): Pull | undefined {
  return pulls.find(({ title, body, head, base }) => {
    if (head.repo_id !== base.repo_id || head.ref.startsWith('refs/pull/')) return false;
    if (isBranchOf(head.ref, issue)) return false;
    return issuesOf({ title, body }).includes(issue);
  });
}

/** The issues that may start now, because these pull requests were closed without a merge. */
export function releasedIssues(
  changed: readonly (Omit<PullRequestText, 'head' | 'base'> & {
    readonly state: 'open' | 'closed';
    /** Missing for an issue. */
    readonly pull_request?: { readonly merged?: boolean | null | undefined } | null | undefined;
  })[],
): number[] {
  const closed = changed.filter(
    ({ state, pull_request: pull }) => state === 'closed' && pull?.merged === false,
  );
  return [...new Set(closed.flatMap((pull) => issuesOf(pull).slice(0, ISSUES_MAX)))];
}

function issuesOf({ title, body }: Omit<PullRequestText, 'head' | 'base'>): number[] {
  return Array.from(`${title}\n${body ?? ''}`.matchAll(CLOSING), ([, number]) => Number(number));
}
