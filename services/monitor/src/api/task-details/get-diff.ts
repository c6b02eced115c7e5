import { type CallContext } from '@whoosh/bus';
import { type taskDetails } from '@whoosh/contracts';
import { type Connection } from '@whoosh/db';
import { type ForgeRepository, isForgeError } from '@whoosh/forge';
import { findStepBase } from '../../projects/branch/step-base.ts';
import * as repositoryStore from '../../repositories/store.ts';
import { type Task } from '../../tasks/domain/task.ts';
import { type Work } from '../../tasks/domain/work.ts';
import { type Shared } from '../../tasks/shared.ts';
import * as taskStore from '../../tasks/store.ts';
import { limitDiff } from './domain/limit-diff.ts';
import { repositoryUrl } from '../../tasks/domain/forge-urls.ts';

const NOTHING_PUSHED = 'Nothing is pushed yet.';

export function getDiff({ db, forge }: Shared) {
  return async ({ id }: { id: string }, { signal }: CallContext): Promise<taskDetails.TaskDiff> => {
    const task = await taskStore.get(db, id);
    const { work, repositoryId } = task;
    // The task of a review or a fix has the number of a person's pull request.
    const pull = work?.pullRequest ?? task.plan ?? (work?.request?.pull && task);
    if (repositoryId === null || (!pull && work === null)) return none(NOTHING_PUSHED);
    const remote = forge.within(signal).repository((await repositoryStore.get(db, repositoryId)).giteaId);
    try {
      if (!pull) return work === null ? none(NOTHING_PUSHED) : await ofBranch(db, remote, task, work);
      const diff = await remote.diffs.getOfPull(pull.number ?? 0);
      return { source: 'pull_request', url: pull.url && `${pull.url}/files`, ...limitDiff(diff) };
    } catch (error) {
      if (isForgeError(error, 'not_found')) return none('Gitea no longer shows these changes to WHOOSH.');
      throw error;
    }
  };
}

async function ofBranch(
  db: Connection,
  remote: ForgeRepository,
  task: Task,
  work: Work,
): Promise<taskDetails.TaskDiff> {
  const baseBranch = await findStepBase(db, task, work.baseBranch);
  const [head, base] = await Promise.all(
    [work.branch, baseBranch].map((name) => remote.branches.findCommit(name)),
  );
  if (head === undefined)
    return none(work.head === null ? NOTHING_PUSHED : `The branch ${work.branch} was deleted.`);
  if (base === undefined) return none(`The base branch ${baseBranch} was deleted.`);
  const home = repositoryUrl(task);
  const url = home === undefined ? null : `${home}/compare/${base}...${head}`;
  const shared = await remote.conflicts.findMergeBase(base, head);
  if (shared === undefined) return { ...none('The branch has too many commits to compare here.'), url };
  return { source: 'branch', url, ...limitDiff(await remote.diffs.getBetween(shared, head)) };
}

function none(why: string): taskDetails.TaskDiff {
  return { source: 'none', url: null, files: [], notices: [why] };
}
