import { type work } from '@whoosh/contracts';
import { type ReviewerAnswer, readReviewerAnswer } from '../domain/answer.ts';
import { type ReviewResult } from '../domain/fit-submission.ts';
import { VERDICT_PROMPT } from '../domain/follow-ups.ts';
import { isReview } from '../domain/prompts.ts';
import { reviewPrompt } from '../domain/review-prompt.ts';
import { failedStepNotices } from '../domain/steps.ts';
import { prepare } from './prepare.ts';
import { type Round, RoundFailure } from './round.ts';
import { startTurns } from './start-turns.ts';

/** Reviews the branch with a fresh session. What the agent changes in its checkout is lost. */
export async function reviewRound(round: Round): Promise<ReviewResult> {
  const { task } = round;
  const { repository } = round.git;
  await using prepared = await prepare(round, { willPush: false });
  const { start: to, base, branch, hasCommits, files, missing, steps } = prepared;
  if (!hasCommits)
    throw new RoundFailure(`The branch ${task.branch} does not exist, so there is nothing to review.`);
  const earlier = task.rounds.findLast(isReview);
  const from = await reviewedState(round, earlier, await repository.mergeBase(base, to));
  const diff = await repository.readableDiff(from, to);
  await using turns = await startTurns(round, prepared, 'reviewing');
  const proposals = await branch.proposals();
  const prompt = reviewPrompt({
    task,
    files,
    from,
    to,
    diff,
    proposals,
    earlier,
    notices: [...missing, ...failedStepNotices(steps)],
  });
  const answer =
    readReviewerAnswer(await turns.take(prompt)) ?? readReviewerAnswer(await turns.take(VERDICT_PROMPT));
  if (answer === undefined) throw new RoundFailure(turns.refusal ?? 'The reviewer gave no verdict.');
  return {
    outcome: verdictOf(answer),
    head: to,
    summary: answer.summary,
    findings: answer.findings,
    feedback: round.answeredFeedback,
  };
}

/**
 * What the change is compared with: the newest commit of the base that the branch contains. In a second review, it is what the last review has
 * seen, together with this commit. So the diff has only changes of the branch itself, also how it resolved conflicts.
 */
async function reviewedState(
  { git: { repository } }: Round,
  earlier: work.RoundRecord | undefined,
  mergeBase: string,
): Promise<string> {
  const seen = earlier?.head ?? undefined;
  if (seen === undefined || !(await repository.has(seen))) return mergeBase;
  return (await repository.merge(seen, mergeBase)).tree;
}

/** A blocking finding and an approval contradict each other. The finding has a place and a reason, so it counts. */
function verdictOf({ outcome, findings }: ReviewerAnswer): ReviewResult['outcome'] {
  return findings.some(({ blocking }) => blocking) ? 'changes_requested' : outcome;
}
