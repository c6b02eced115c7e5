import { type WorkKind, workKind } from '@whoosh/contracts/work-kinds';
import { type ExecutorResult } from '../results/fit-submission.ts';
import { type Round, RoundFailure } from '../round/round.ts';
import { answerRound } from './answer.ts';
import { executeRound } from './change/executor.ts';
import { planRound } from './plan.ts';
import { reproduceRound } from './reproduction.ts';
import { trialRound } from './trial/trial-round.ts';
import { setupRound } from './setup.ts';

/** What the executor does in each kind of work. A kind without this role has null. */
const EXECUTORS: Readonly<Record<WorkKind, ((round: Round) => Promise<ExecutorResult>) | null>> = {
  change: executeRound,
  fix: executeRound,
  suggestion: executeRound,
  review: null,
  answer: answerRound,
  plan: planRound,
  reproduction: reproduceRound,
  trial: trialRound,
  brief: null,
  setup: setupRound,
  branch_repair: executeRound,
  update_repair: executeRound,
  first_review: null,
  schedule: executeRound,
};

export async function runExecutor(round: Round): Promise<ExecutorResult> {
  const kind = workKind(round.task);
  const execute = EXECUTORS[kind];
  if (execute === null)
    throw new RoundFailure(`Work of the kind \`${kind}\` has nothing to do for an executor.`);
  return await execute(round);
}
