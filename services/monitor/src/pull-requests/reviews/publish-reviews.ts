import { type PullRequest } from '@whoosh/forge';
import { type AttemptContext } from '../../tasks/attempt-context.ts';
import * as workStore from '../../tasks/work-store.ts';
import { answeredReviewItems } from '../domain/review-replies.ts';
import { type PublishDeps } from '../pull-context.ts';
import { requireWanted } from '../require-wanted.ts';
import { type ReviewOptions, writeReplies, writeReview } from './write-review.ts';

/** Writes the reviews of agents and the executor's replies that the pull request does not show yet, in the order of their rounds. */
export async function publishReviews(
  deps: PublishDeps,
  { due, task, results }: AttemptContext,
  { number }: Pick<PullRequest, 'number'>,
  options: ReviewOptions = {},
): Promise<void> {
  const { db, clock } = deps;
  const target = { giteaId: due.giteaId, number, attempt: task.attempt };
  let review: workStore.StoredResult | undefined;
  for (const result of results) {
    if (result.outcome === 'approved' || result.outcome === 'changes_requested') {
      review = result;
      if (result.isPublished) continue;
      await requireWanted(deps, task);
      await writeReview(deps, target, result, options);
      await workStore.resultsPublished(db, [result.id], clock.now());
    } else if (result.areRepliesDue === true) {
      const answered = answeredReviewItems(
        result.answers,
        review?.findings ?? [],
        await workStore.feedback(db, due),
      );
      await requireWanted(deps, task);
      if (answered.length > 0) await writeReplies(deps, target, result, answered);
      await workStore.repliesPublished(db, result.id);
    }
  }
}
