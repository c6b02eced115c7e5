import { type ExecutorResult } from '../results/fit-submission.ts';
import { laterQuestionsPrompt } from '../prompts/follow-ups.ts';
import { answerPrompt } from '../prompts/request.ts';
import { Conversation } from '../turns/conversation.ts';
import { ReviewItems } from '../turns/review-items.ts';
import { prepare, type Prepared } from '../round/prepare.ts';
import { readPullChange } from '../round/pull-request.ts';
import { type Round } from '../round/round.ts';
import { startTurns } from '../turns/start-turns.ts';

const DISCARDED =
  'The agent has changed files, but a question leads to no commit. To get the change, ask for it in a new comment.';

/** Answers a question from the code. It runs no install and no check, and pushes nothing. */
export async function answerRound(round: Round): Promise<ExecutorResult> {
  const { task, log } = round;
  await using prepared = await prepare(round, { willPush: false });
  const { files, missing, onlyReads } = prepared;
  const points = new ReviewItems(round);
  const change = await readPullChange(round, prepared);
  await using turns = await startTurns(round, prepared, 'executing');
  const conversation = new Conversation(turns, { points, log });
  const feedback = await points.forPrompt();
  const prompt = answerPrompt(task, { files, feedback, change, onlyReads, missing });
  let answer = await conversation.ask(prompt, []);
  for (let later = await points.forPrompt(); later.length > 0; later = await points.forPrompt())
    answer = await conversation.ask(laterQuestionsPrompt(later), []);
  const { outcome, summary } = answer;
  const hasChanges = await hasChangedFiles(round, prepared);
  return {
    ...(outcome === 'question' ? { outcome } : { outcome: 'no_change', is_answer: true }),
    head: null,
    summary,
    notices: [...(hasChanges ? [DISCARDED] : []), ...points.notices, ...missing],
    checks: [],
    has_checks: false,
    answers: [],
    feedback: points.newestRead,
  };
}

export async function hasChangedFiles({ git }: Round, { checkout, branch }: Prepared): Promise<boolean> {
  return (await checkout.snapshot()).tree !== (await git.repository.treeOf(branch.baseline));
}
