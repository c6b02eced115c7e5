import { recallPlan } from '@whoosh/verifier';
import { readCommitRules } from '@whoosh/workspace';
import { type ExecutorResult } from '../results/fit-submission.ts';
import { laterQuestionsPrompt } from '../prompts/follow-ups.ts';
import { checksOf, MISSING_PLAN, planPrompt } from '../prompts/plan.ts';
import { hasChangedFiles } from './answer.ts';
import { Conversation } from '../turns/conversation.ts';
import { prepare } from '../round/prepare.ts';
import { ReviewItems } from '../turns/review-items.ts';
import { type Round, RoundFailure } from '../round/round.ts';
import { startTurns } from '../turns/start-turns.ts';
import { openPlanChoices } from '../installs/plan-choices.ts';

const DISCARDED = 'The agent has changed files. They are dropped, because a plan leads to no commit.';

/** Writes or revises a task plan from the code. It runs no install and no check, and pushes nothing. */
export async function planRound(round: Round): Promise<ExecutorResult> {
  const { task, git, log } = round;
  await using prepared = await prepare(round, { willPush: false });
  const { files, missing, base } = prepared;
  const points = new ReviewItems(round);
  const rules = await readCommitRules(git.repository, base);
  const checkout = [
    'Its dependencies are not installed.',
    ...(typeof rules === 'string' ? [] : checksOf(await recallPlan(rules, openPlanChoices(round)))),
    ...missing,
  ];
  await using turns = await startTurns(round, prepared, 'executing');
  const conversation = new Conversation(turns, { points, log });
  let answer = await conversation.ask(
    planPrompt(task, { files, feedback: await points.forPrompt(), checkout }),
    [],
  );
  for (let later = await points.forPrompt(); later.length > 0; later = await points.forPrompt())
    answer = await conversation.ask(laterQuestionsPrompt(later), []);
  // After a question about the task plan, an agent often leaves it out.
  const kept = task.rounds.length > 0 && answer.outcome === 'answer' ? task.plan : undefined;
  if ((answer.plan ?? kept) === undefined) answer = await conversation.ask(MISSING_PLAN, []);
  const plan = answer.plan ?? kept;
  if (plan === undefined)
    throw new RoundFailure(`The agent has written no plan. Its last message:\n\n${answer.summary}`);
  return {
    outcome: 'no_change',
    is_answer: true,
    plan,
    head: null,
    summary: answer.summary,
    notices: [
      ...((await hasChangedFiles(round, prepared)) ? [DISCARDED] : []),
      ...points.notices,
      ...missing,
    ],
    checks: [],
    has_checks: false,
    answers: [],
    feedback: points.newestRead,
  };
}
