/** A step can be under way when the project branch begins or ends. Its work then follows to the present target. */
import { type Connection } from '@whoosh/db';
import { type ForgeRepository, isForgeError, type PullRequest } from '@whoosh/forge';
import { type Task } from '../../tasks/domain/task.ts';
import { presentBase } from './domain/project-branch.ts';
import { briefOf, readBranch } from './store.ts';

/** For any other task, it is `planned`. */
export async function findStepBase(
  db: Connection,
  { step }: Pick<Task, 'step'>,
  planned: string,
): Promise<string> {
  return step === undefined ? planned : presentBase(planned, (await readBranch(db, briefOf(step))).branch);
}

/** The branch that the project of a step goes into. Undefined unless its steps go into a project branch. */
export async function findProjectBase(db: Connection, step: Task['step']): Promise<string | undefined> {
  const branch = step && (await readBranch(db, briefOf(step))).branch;
  return branch?.state === 'open' ? branch.baseBranch : undefined;
}

/** Returns the pull request as it is afterwards. A base that a person has chosen stays. */
export async function followStepBase(
  db: Connection,
  { task, remote }: { readonly task: Pick<Task, 'step'>; readonly remote: ForgeRepository },
  pull: PullRequest,
): Promise<PullRequest> {
  if (task.step === undefined) return pull;
  const { branch } = await readBranch(db, briefOf(task.step));
  const base = presentBase(pull.baseBranch, branch);
  if (base === pull.baseBranch) return pull;
  if (branch?.state === 'open' && (await remote.merging.findBaseChange(pull.number)) !== undefined)
    return pull;
  try {
    return await remote.pulls.changeBase(pull.number, base);
  } catch (error) {
    if (!isForgeError(error, 'not_found', 'rejected', 'conflict')) throw error;
    return pull;
  }
}
