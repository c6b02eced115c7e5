/** A reviewer that has begun with a candidate keeps its verdict until the executor has its result. */
import { setTimeout as wait } from 'node:timers/promises';
import { isReviewValid } from './review-validity.ts';
import { type ReviewResult } from '../../results/fit-submission.ts';
import { withRetry } from '../../with-retry.ts';
import { type Round } from '../../round/round.ts';

const POLL_MS = 1_000;

type Present = Pick<Round, 'task' | 'answeredFeedback'>;

/**
 * Returns a review that may be submitted now. The orchestrator stops a reviewer whose round does not come, which ends the wait.
 *
 * @param review is called again when the result differs from the candidate
 */
export async function reviewInTurn(
  {
    task,
    answeredFeedback,
    session,
    readTask,
    signal,
    log,
  }: Present & Pick<Round, 'session' | 'readTask' | 'signal' | 'log'>,
  review: (present: Present) => Promise<ReviewResult>,
): Promise<ReviewResult> {
  const first = await review({ task, answeredFeedback });
  if (task.candidate === undefined) return first;
  for (;;) {
    // Unlike the work, the task is read without a request to Gitea.
    const { result } = await withRetry(() => session.rest.task(session.taskId), signal, log);
    const present = result && result.round >= task.candidate.round ? await readTask() : task;
    if (result && present.candidate === undefined) {
      if (isReviewValid(first, present.rounds.at(-1), result.feedback)) return first;
      log.info({ head: first.head }, 'result differs from the candidate, reviewing again');
      return await review({ task: present, answeredFeedback: result.feedback });
    }
    await wait(POLL_MS, undefined, { signal });
  }
}
