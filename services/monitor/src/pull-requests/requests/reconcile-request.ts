/** Reconciles an attempt that opens no pull request. It never edits, closes or merges the pull request of a person. */
import { isReview, workRules } from '@whoosh/contracts/work-kinds';
import { type FeedbackReader } from '../../conversation/feedback-reader.ts';
import { REVIEW_STATUS } from '../../repositories/domain/warnings.ts';
import { type AttemptContext } from '../../tasks/attempt-context.ts';
import { endOfRequest } from '../../tasks/domain/request.ts';
import { hasEnded, type Task } from '../../tasks/domain/task.ts';
import { presentTeamState } from '../../tasks/domain/team-state.ts';
import { type Shared } from '../../tasks/shared.ts';
import { readTeamState } from '../../tasks/team-state-store.ts';
import * as workStore from '../../tasks/work-store.ts';
import { type PublishDeps } from '../pull-context.ts';
import { publishReviews } from '../reviews/publish-reviews.ts';

export interface RequestAttemptDeps extends PublishDeps, Pick<Shared, 'writer' | 'taskType' | 'access'> {
  readonly feedbackReader: FeedbackReader;
}

/** Publishes reviews, reads comments, and ends the task when nothing is left to do. Only a hint starts it again. */
export async function reconcileRequest(
  deps: RequestAttemptDeps,
  due: workStore.DueAttempt,
  task: AttemptContext['task'],
): Promise<null> {
  const { db, forge, writer, taskType, clock } = deps;
  if (hasEnded(task) || task.status === 'completed') return null;
  const stored = await readTeamState(db, due);
  const results = await workStore.results(db, due);
  const context: AttemptContext = { due, task, results, remote: forge.repository(due.giteaId) };
  if (task.work.request?.pull !== undefined) {
    await writeReviewStatus(context);
    await publishReviews(deps, context, task.number, { table: task.work.request.upkeep?.review?.table });
  }
  if (task.stuck !== null) await deps.setStuck(due, null);
  const pull = task.work.request?.pull && task.number;
  const team = presentTeamState(stored, task, results);
  if (workRules(task.work).takesFeedback) await deps.feedbackReader.collect(context, { pull, team });
  else if (endOfRequest(task.work, team, results) === undefined) return null;
  else await removeReviewRequests(deps, context);
  const by = 'monitor';
  await writer.transaction(async (unit) => {
    const present: Task | undefined = await taskType.lock(unit.trx, { id: task.id });
    // A newer result starts the next reconciliation.
    if (present?.work == null || present.work.result?.round !== results.at(-1)?.round) return;
    const end = endOfRequest(present.work, presentTeamState(stored, present, results), results);
    if (end === undefined) return;
    const input = { type: 'finished', attempt: due.attempt, ...end, at: clock.now() } as const;
    await unit.change(taskType, { id: task.id }, () => input, { by });
  });
  return null;
}

/** Only where a protection asks for it: elsewhere, a review neither approves nor blocks. The review of a fix covers only the agent's commits. */
async function writeReviewStatus({ task, results, remote }: AttemptContext): Promise<void> {
  const review = results.findLast(isReview);
  if (!workRules(task.work).givesVerdict || review?.head == null || review.isPublished) return;
  const { ownChecks } = await remote.branches.getRequirements(task.work.baseBranch);
  if (!ownChecks.some(({ names }) => names.includes(REVIEW_STATUS))) return;
  const [state, description] =
    review.outcome === 'approved'
      ? (['success', 'No blocking defect found'] as const)
      : (['failure', 'Changes needed'] as const);
  await remote.statuses.create(review.head, { name: REVIEW_STATUS, state, description, url: task.url ?? '' });
}

/** A pending request can block the merge, and keeps the person from asking again. */
async function removeReviewRequests(
  { forge, reviewer, access }: RequestAttemptDeps,
  { due, task }: AttemptContext,
): Promise<void> {
  // With a person's own token, the request is meant for that person.
  if ((await access.account.findBot()) === undefined) return;
  for (const each of reviewer === undefined ? [forge] : [forge, reviewer]) {
    const own = await each.getOwnUser();
    if (own !== undefined)
      await each.repository(due.giteaId).pulls.removeReviewRequest(task.number, own.login);
  }
}
