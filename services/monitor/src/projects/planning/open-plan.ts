/** Opens the pull request with the plan of the first council. Each step looks first, so a council has one pull request. */
import { RULES_FILE } from '@whoosh/agent-profiles';
import { agents } from '@whoosh/contracts';
import { type PullRequest } from '@whoosh/forge';
import { type Documents, planFiles, readPlan } from '@whoosh/repository-rules/plans';
import { Blocked } from '../../base/domain/blocked.ts';
import { code } from '../../base/domain/markdown.ts';
import { findOwnPull, presentBranch } from '../../pull-requests/find-own-pull.ts';
import { findObstacle } from '../../repositories/domain/obstacle.ts';
import { ensureDefaultBranch } from '../../repositories/ensure-default-branch.ts';
import { openPull, storedPull } from './describe-pull.ts';
import { findPlanPath } from './domain/plan-files.ts';
import { isOpen } from './domain/planning.ts';
import { withFollowed } from './domain/accepted-comments.ts';
import { readSoon } from './follow-pull.ts';
import { changeKickoff, type Kickoff, listKickoffs } from './kickoff-store.ts';
import { readResult, writeAnswers } from './read-council.ts';
import { type Run } from './run.ts';
import { findPlanning, saveFolder, settleReviewItems } from './store.ts';

export async function openPlan(run: Run, kickoff: Kickoff): Promise<void> {
  const { bus, clock, due, forge, record, remote } = run;
  // Without a coding agent, the built-in agent has written the artifacts, and nobody could work on the steps. This comes before any request
  // to Gitea: during an outage, an administrator could add the first coding agent.
  const profiles = await bus.call(agents.listAgents, { source: 'profile', limit: 1 });
  if (profiles.items.length === 0) return record.change({ withoutPull: 'no_agent' });
  const { documents, objections, secrets, tried } = await readResult(run, kickoff.councilId);
  if (Object.keys(documents).length === 0) return record.change({ withoutPull: 'no_documents' });
  if (secrets.length > 0) {
    throw new Blocked(
      `Its documents contain a secret (${secrets.join(', ')}). Revoke it, then remove the label and set it again.`,
    );
  }
  const obstacle = findObstacle(await remote.get());
  if (obstacle !== undefined) throw new Blocked(obstacle);
  await ensureDefaultBranch(remote);
  const known = await findOwnPull(forge, remote, kickoff);
  const { branch, councilId } = kickoff;
  const baseBranch = known?.baseBranch ?? (await presentBranch(remote, kickoff.baseBranch));
  const planPath = await ensureBranch(run, { branch, baseBranch, documents }, known);
  const pull = await openPull(run, { branch, baseBranch, planPath, objections, tried }, known);
  const pullRequest = pull.view.number;
  await closeEarlierPulls(run);
  const { answered, followed } = await writeAnswers(run, councilId, pullRequest, { type: 'first_plan' });
  await record.change({ pulls: [withFollowed(pull, followed)] }, async (trx) => {
    await changeKickoff(trx, councilId, {
      pull_request: pullRequest,
      base_branch: baseBranch,
      plan_path: planPath,
    });
    await settleReviewItems(trx, due, answered, clock.now());
  });
  run.kickoff = { ...kickoff, pullRequest, baseBranch, planPath };
  if (known !== undefined) await readSoon(run, pull);
}

/** Stores a pull request that an earlier version has opened. */
export async function adoptPull(run: Run, kickoff: Kickoff, number: number): Promise<void> {
  const { record, remote, task } = run;
  const known = kickoff.mergedAt === null ? await remote.pulls.find(number) : undefined;
  if (known !== undefined) {
    const { objections } = await readResult(run, kickoff.councilId);
    return record.change({ pulls: [await openPull(run, { ...kickoff, objections }, known)] });
  }
  const url = task.plan?.number === number ? task.plan.url : '';
  const view = {
    number,
    url,
    state: kickoff.mergedAt === null ? 'closed' : 'merged',
    checks: 'none',
  } as const;
  await record.change({
    pulls: [{ ...storedPull(run, { ...kickoff, objections: [] }), view, closedAt: kickoff.mergedAt }],
  });
}

/**
 * Commits the plan to the branch of the kickoff, and returns the path of its steps.
 *
 * @param known a pull request that exists already. Its branch may have been deleted after the merge
 */
async function ensureBranch(
  run: Run,
  {
    branch,
    baseBranch,
    documents,
  }: { readonly branch: string; readonly baseBranch: string; readonly documents: Documents },
  known: PullRequest | undefined,
): Promise<string | null> {
  const { branches } = run.remote;
  if (baseBranch === branch) {
    throw new Blocked(
      `Gitea has made ${code(branch)} the default branch, because the repository was empty. Rename that branch to ${code('main')} on Gitea's page of the branches, and WHOOSH opens the pull request.`,
    );
  }
  const [usual, copy] = [run.folder, `${run.folder}-review`];
  const useFolder = async (folder: string, paths: readonly string[]): Promise<string | null> => {
    if (folder !== usual) await saveFolder(run.db, run.due, folder);
    run.folder = folder;
    return findPlanPath(folder, paths);
  };
  const exists = known !== undefined || (await branches.exists(branch));
  for (const folder of exists ? [copy, usual] : []) {
    const paths = await branches.listFiles(folder, known?.headCommit ?? branch);
    if (paths.length > 0) return useFolder(folder, paths);
  }
  // The base has the files when it is the renamed branch of this kickoff. A person must still agree by a merge, and that needs a change.
  const folder = (await branches.listFiles(usual, baseBranch)).length > 0 ? copy : usual;
  // The commands of the tests name the folder.
  const moved = Object.entries(documents).map(
    ([kind, text]) => [kind, text?.replaceAll(usual, folder)] as const,
  );
  const files = planFiles(folder, Object.fromEntries(moved));
  const { rulesFile } = readPlan(Object.fromEntries(moved)).plan;
  if (rulesFile !== null && (await branches.findFile(RULES_FILE, exists ? branch : baseBranch)) === undefined)
    files.push({ path: RULES_FILE, content: rulesFile });
  const commit = { files, message: `Add the plan of the council for #${run.due.issue}` };
  await (exists ? branches.commit(branch, commit) : branches.create(branch, baseBranch, commit));
  return useFolder(
    folder,
    files.map(({ path }) => path),
  );
}

/** The new plan replaces the open pull requests of earlier attempts. */
async function closeEarlierPulls({ db, due, forge, remote }: Run): Promise<void> {
  for (const earlier of await listKickoffs(db, { taskId: due.taskId, attempt: due.attempt - 1 })) {
    const pulls = (await findPlanning(db, earlier))?.state.pulls ?? [];
    const numbers = pulls.filter(isOpen).map(({ view }) => view.number);
    if (pulls.length === 0 && earlier.mergedAt === null) {
      const number = earlier.pullRequest ?? (await findOwnPull(forge, remote, earlier))?.number;
      if (number !== undefined) numbers.push(number);
    }
    for (const number of numbers)
      if ((await remote.pulls.find(number))?.state === 'open') await remote.pulls.close(number);
  }
}
