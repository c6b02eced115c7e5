import { Readable } from 'node:stream';
import { type reproduction } from '@whoosh/contracts';
import { reproduce } from '@whoosh/verifier';
import { runProgram } from '@whoosh/workspace';
import { suggest } from '../branch/suggestion.ts';
import { followUp, laterReviewItemsPrompt } from '../prompts/follow-ups.ts';
import { checksOf, reproducePrompt, unknownTestPrompt } from '../prompts/plan.ts';
import { failedStepsPrompt } from '../prompts/steps.ts';
import { type ExecutorResult } from '../results/fit-submission.ts';
import { prepare, type Prepared } from '../round/prepare.ts';
import { type Round } from '../round/round.ts';
import { Conversation } from '../turns/conversation.ts';
import { ReviewItems } from '../turns/review-items.ts';
import { startTurns } from '../turns/start-turns.ts';

/** Lets the agent write a test for a bug report, and runs it. Nothing is pushed. */
export async function reproduceRound(round: Round): Promise<ExecutorResult> {
  const { task, log } = round;
  await using prepared = await prepare(round, { willPush: false });
  const { files, missing, read, workspace, branch } = prepared;
  const points = new ReviewItems(round);
  await using turns = await startTurns(round, prepared, 'executing');
  const conversation = new Conversation(turns, { points, log });
  const checkout = [...checksOf(read.plan), ...missing, ...failedStepsPrompt(workspace.steps)];
  let answer = await conversation.ask(
    reproducePrompt(task, { files, feedback: await points.forPrompt(), checkout }),
    [],
  );
  for (let later = await points.forPrompt(); later.length > 0; later = await points.forPrompt())
    answer = await conversation.ask(laterReviewItemsPrompt(later), []);
  const run = async () => {
    await branch.commit('Reproduce the report\n');
    return await runTestOfAgent(round, prepared, task.request?.since);
  };
  let found = answer.outcome === 'question' ? undefined : await run();
  if (found?.verdict === 'unknown' && answer.outcome === 'done' && read.plan.checks.length > 0) {
    answer = await conversation.ask(followUp(unknownTestPrompt(found)), []);
    found = await run();
  }
  return {
    ...(found === undefined
      ? { outcome: 'question' }
      : { outcome: 'no_change', is_answer: true, reproduction: found }),
    head: null,
    summary: answer.summary,
    notices: [...(await branch.notices()), ...points.notices, ...missing],
    checks: [],
    has_checks: false,
    answers: [],
    feedback: points.newestRead,
  };
}

/** Runs the tests among the commits of the agent. */
export async function runTestOfAgent(
  { git: { repository } }: Round,
  { branch, publisher, pipeline }: Prepared,
  since?: string,
): Promise<reproduction.Reproduction> {
  const commits = { base: await branch.origin(branch.head), head: branch.head };
  // A comment shows the test, so it must not have a secret.
  const problems = await publisher.problems(commits.head);
  if (problems.length > 0)
    return {
      verdict: 'unknown',
      commit: commits.base,
      tests: [],
      runs: 0,
      note: `The test was not run, because ${problems.join('; ')}.`,
    };
  const run = () =>
    reproduce(pipeline.verifier, commits, {
      since,
      toPatch: (head) => suggest(repository, commits.base, head),
    });
  const found = await run();
  return found.verdict === 'unknown' && (await pipeline.repair(undefined, [])) ? await run() : found;
}

/** Whether an executor may end with "cannot_reproduce": only before its first push, and in no step of a project. */
export function mayGiveUp({ task }: Round, { hasCommits }: Prepared): boolean {
  return (
    task.takes_reproduction === true && (task.request?.pull ?? task.project) === undefined && !hasCommits
  );
}

/** Puts the test of an earlier reproduction into the checkout, as a change of the agent. False when it no longer fits. */
export async function applyReproduction({ task, folder, isolation, signal }: Round): Promise<boolean> {
  if (task.reproduction?.diff === undefined) return false;
  const { checkout } = folder;
  const input = Readable.from([task.reproduction.diff]);
  return await runProgram('git', ['apply'], {
    sandbox: isolation.sandboxOf(checkout),
    cwd: checkout,
    input,
    signal,
  }).then(
    () => true,
    () => false,
  );
}
