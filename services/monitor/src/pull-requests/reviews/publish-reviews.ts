import { type PullRequest } from '@whoosh/forge';
import { marker } from '../../comments/domain/status-comment.ts';
import { type StoredResult } from '../../tasks/work-store.ts';
import { reviewText } from '../domain/pull-request-text.ts';
import { type AttemptContext, type PublishDeps } from '../publish-results.ts';
import { requireWanted } from '../require-wanted.ts';

/** Writes the reviews of agents that the pull request does not show yet. */
export async function publishReviews(
  deps: PublishDeps,
  context: AttemptContext,
  pull: PullRequest,
): Promise<void> {
  for (const result of context.results) {
    const isReview = result.outcome === 'approved' || result.outcome === 'changes_requested';
    if (!isReview || result.isPublished) continue;
    await requireWanted(deps, context.task);
    await writeReview(deps, context, pull, result);
    await deps.work.resultsPublished(deps.db, [result.id], deps.clock.now());
  }
}

/** A user cannot approve their own pull request, so an approval needs the second user. */
async function writeReview(
  { forge, reviewer, installation }: PublishDeps,
  { due, task, remote }: AttemptContext,
  pull: PullRequest,
  result: StoredResult,
): Promise<void> {
  const mark = marker(installation, task.attempt, `round_${result.round}`);
  const own = await (reviewer ?? forge).getOwnUser();
  const reviews = await remote.pulls.listReviews(pull.number);
  if (reviews.some(({ body, author }) => body.includes(mark) && own !== undefined && author?.id === own.id))
    return;
  const verdict = result.outcome === 'approved' ? 'approved' : 'changes_requested';
  const { pulls } = reviewer?.repository(due.giteaId) ?? remote;
  await pulls.createReview(pull.number, {
    verdict: reviewer === undefined ? 'commented' : verdict,
    body: `${reviewText(result)}\n\n${mark}`,
  });
}
