/** Runs the checks on a project branch whose files no step has checked, for example after a person's push. */
import { transaction } from '@whoosh/db';
import { newHeadRun } from '../../tasks/environments/new-head-run.ts';
import * as runStore from '../../tasks/environments/run-store.ts';
import { type ProjectBranch } from '../branch/domain/project-branch.ts';
import { findBase, type TargetDeps } from '../branch/find-target.ts';
import { saveBranch } from '../branch/store.ts';
import { TEST_RUNS_MAX } from '../criteria/domain/test-run.ts';
import { type Project } from '../domain/facts.ts';
import { type BriefContext } from '../parts.ts';

/** Returns the branch as it is stored afterwards. */
export async function checkBranch(
  { db, clock }: TargetDeps,
  context: BriefContext,
  branch: ProjectBranch,
  { target: { commit }, merged: { folder } }: Project,
): Promise<ProjectBranch> {
  const known = branch.checked?.commit === commit ? branch.checked : undefined;
  if (known?.results !== undefined) return branch;
  const last = branch.checked && (await runStore.find(db, branch.checked.runId));
  if (last?.endedAt === null) return branch;
  if (known !== undefined && (last?.report || known.runs >= TEST_RUNS_MAX)) {
    const output = last?.reason ?? 'The run was lost.';
    const results = last?.report?.checks ?? [
      { name: 'checks', status: 'could_not_run', exit_code: null, output } as const,
    ];
    const ended = { ...branch, checked: { ...known, results } };
    await saveBranch(db, context.due, ended);
    return ended;
  }
  const { branch: base } = await findBase(context, branch.baseBranch);
  // With an order, the host recognises the checks of a new project in its own files.
  const head = {
    commit,
    branch: branch.name,
    base_branch: base,
    acceptance: { folder, tests: [], required: [] },
  };
  const run = await newHeadRun(context.remote, context.task, head, clock.now());
  const started = { ...branch, checked: { commit, runId: run.id, runs: (known?.runs ?? 0) + 1 } };
  await transaction(db, async (trx) => {
    await runStore.insert(trx, run);
    await saveBranch(trx, context.due, started);
  });
  return started;
}
