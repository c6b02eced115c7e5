/** Deletes the branches of merged steps. Only the pull request of a step's own task counts, so never the branch of a person. */
import { ForgeError, type ForgeRepository, isUnavailableAfter } from '@whoosh/forge';
import { type BranchFate, judgeBranch } from './domain/merged-branch.ts';
import { type StepRun } from './step-run.ts';

export async function deleteMergedBranches(run: StepRun): Promise<void> {
  const { forge, log } = run.deps;
  for (const step of run.steps) {
    const number = step.merged?.pullRequest?.number;
    if (number === undefined || step.marks.cleanedPull === number) continue;
    // A protected branch, or a token that may not delete it, must not stop the step.
    const fate = await deleteBranch(run.context.remote, number).catch(async (error: unknown) => {
      if (!(error instanceof ForgeError) || (await isUnavailableAfter(forge, error))) throw error;
      log.warn({ err: error, pull: number }, 'branch of a merged step not deleted');
      return 'keep';
    });
    if (fate !== 'wait') await run.mark(step, { cleanedPull: number });
  }
}

async function deleteBranch({ pulls, branches }: ForgeRepository, number: number): Promise<BranchFate> {
  const pull = await pulls.find(number);
  const branch = pull?.headBranch;
  if (pull?.isMerged !== true || branch == null) return 'keep';
  const [commits, open] = await Promise.all([pulls.listCommits(number), pulls.listOpen()]);
  const tip = await branches.findCommit(branch);
  const fate = judgeBranch({ branch, tip, merged: commits.map(({ id }) => id), open });
  if (fate === 'delete') await branches.delete(branch);
  return fate;
}
