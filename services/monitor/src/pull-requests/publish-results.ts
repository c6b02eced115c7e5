/**
 * Shows the results of agents in Gitea: opens the pull request, checks its commits, and writes reviews and the comments of later rounds.
 * Each step looks first, so a repeated one has no further effect.
 */
import { type PullRequest } from '@whoosh/forge';
import * as workStore from '../tasks/work-store.ts';
import { checkCommits, withdraw } from './check-commits.ts';
import { withPushedSecrets } from './domain/diff-check.ts';
import { isDone } from './domain/evidence.ts';
import { answerList, roundComment } from './domain/pull-request-text.ts';
import { findPull } from './find-own-pull.ts';
import { openPullRequest } from './open-pull-request.ts';
import { type PublishDeps, type PullContext } from './pull-context.ts';
import { publishReviews } from './reviews/publish-reviews.ts';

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
  await publishRounds(deps, context, pull);
  if (pull.state === 'open') await publishReviews(deps, context, pull);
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

/** The text of the pull request shows the first result, so its comment has only the answers to requested changes. */
async function publishRounds(
  { db, comments, clock }: PublishDeps,
  { due, results, shown }: PullContext,
  pull: PullRequest,
): Promise<void> {
  const done = results.filter(isDone);
  const { problems = [], warnings = [] } = shown.value.diff ?? {};
  for (const [index, result] of done.entries()) {
    if (result.isPublished) continue;
    if ((index > 0 || result.answers.length > 0) && pull.state === 'open') {
      const feedback = await workStore.feedback(db, due);
      const body =
        index > 0
          ? roundComment(result, feedback, [...problems, ...warnings])
          : answerList(result.answers, feedback);
      const before = done[index - 1]?.at ?? 0;
      const answersPerson = feedback.some(
        ({ number, author, created_at: at }) =>
          author !== null &&
          (Date.parse(at) >= before || result.answers.some((one) => one.feedback === number)),
      );
      const progress = !answersPerson && ({ notice: { code: 'progress' } } as const);
      if (body !== '')
        await comments.ensure(due, {
          topic: `round_${result.round}`,
          body,
          pullRequest: pull.number,
          ...progress,
        });
    }
    await workStore.resultsPublished(db, [result.id], clock.now());
  }
}
