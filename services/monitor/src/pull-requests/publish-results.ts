/**
 * Shows the results of agents in Gitea: opens the pull request, and checks its commits. Reviews and answers follow its judgement.
 * Each step looks first, so a repeated one has no further effect.
 */
import { type PullRequest } from '@whoosh/forge';
import * as workStore from '../tasks/work-store.ts';
import { checkCommits, withdraw } from './check-commits.ts';
import { withPushedSecrets } from './domain/diff-check.ts';
import { isDone } from './domain/evidence.ts';
import { findPull } from './find-own-pull.ts';
import { openPullRequest } from './open-pull-request.ts';
import { type PublishDeps, type PullContext } from './pull-context.ts';

/** Undefined while no agent has submitted a commit, or something is in the way of the pull request. Throws `AttemptEnded`. */
export function findOrOpenPull(deps: PublishDeps, context: PullContext): Promise<PullRequest | undefined> {
  const newest = context.results.findLast(isDone);
  return newest?.isPublished === false
    ? openPullRequest(deps, context, newest.head)
    : findPull(deps, context);
}

/** Returns the pull request as it is afterwards. Throws `AttemptEnded`. */
export async function publishResults(
  deps: PublishDeps,
  context: PullContext,
  found: PullRequest,
): Promise<PullRequest> {
  const newest = context.results.findLast(isDone);
  let pull = found;
  // Results for a closed pull request wait until a person reopens it.
  if (newest === undefined || pull.state !== 'open') return pull;
  const secrets = await checkNewCommits(deps, context, pull, newest);
  if (secrets.length > 0) pull = await withdraw(deps, context, pull, secrets);
  const ids = context.results.filter((each) => isDone(each) && !each.isPublished).map(({ id }) => id);
  await workStore.resultsPublished(deps.db, ids, deps.clock.now());
  return pull;
}

/**
 * Returns the kinds of secrets for which the pull request must be withdrawn. Gitea updates the diff a moment after a push, so it is read
 * once more when the team has become idle.
 */
async function checkNewCommits(
  deps: PublishDeps,
  { remote, results, team, shown }: PullContext,
  pull: PullRequest,
  newest: workStore.StoredResult,
): Promise<readonly string[]> {
  const cacheKey = [newest.id, pull.headCommit, pull.baseBranch, team.isIdle].join(' ');
  if (shown.value.diff?.cacheKey === cacheKey) return [];
  const diff = await checkCommits(deps, remote, pull);
  // WHOOSH deletes no branch for a commit that may be a person's.
  const isOwn = !newest.isPublished || results.some((each) => isDone(each) && each.head === pull.headCommit);
  if (isOwn && diff.secrets.length > 0) return diff.secrets;
  await shown.save({ diff: { ...withPushedSecrets(diff), cacheKey } });
  return [];
}
