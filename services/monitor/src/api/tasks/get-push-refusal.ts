import { type HandlerOf } from '@whoosh/bus';
import { type git } from '@whoosh/contracts';
import { workRules } from '@whoosh/contracts/work-kinds';
import { isProjectBranch } from '../../projects/branch/store.ts';
import * as repositoryStore from '../../repositories/store.ts';
import { pushRefusal } from '../../tasks/domain/request.ts';
import { type Shared } from '../../tasks/shared.ts';
import * as taskStore from '../../tasks/store.ts';

/** Asks the forge each time. When it does not answer, the call fails, and the agent host repeats its push. */
export function getPushRefusal({ db, forge }: Shared): HandlerOf<typeof git.getPushRefusal> {
  return async ({ task_id: id }, { signal }) => {
    const { work, number, repositoryId } = await taskStore.get(db, id);
    if (
      work === null ||
      number === null ||
      repositoryId === null ||
      workRules(work).pushesTo !== 'persons_branch'
    )
      return { refusal: 'Nobody has asked for a fix on this branch.' };
    if (await isProjectBranch(db, repositoryId, work.branch))
      return { refusal: `No agent pushes to the project branch ${work.branch}.` };
    const remote = forge.within(signal).repository((await repositoryStore.get(db, repositoryId)).giteaId);
    const [{ defaultBranch }, pull, isProtected] = await Promise.all([
      remote.get(),
      remote.pulls.find(number),
      remote.branches.isProtected(work.branch),
    ]);
    return { refusal: pushRefusal({ branch: work.branch, defaultBranch, pull, isProtected }) ?? null };
  };
}
