import { type CallContext } from '@whoosh/bus';
import { type git, type ReplyOf, type RequestOf } from '@whoosh/contracts';
import { type DB } from '@whoosh/db';
import { type Forge } from '@whoosh/forge';
import { type Kysely } from 'kysely';
import { isProjectBranch } from '../../projects/branch/store.ts';
import { type RepositoryStore } from '../../repositories/store.ts';
import { goalOf, pushRefusal } from '../../tasks/domain/request.ts';
import { type TaskStore } from '../../tasks/store.ts';

interface Dependencies {
  readonly db: Kysely<DB>;
  readonly forge: Forge;
  readonly tasks: TaskStore;
  readonly repositories: RepositoryStore;
}

/** Asks the forge each time. When it does not answer, the call fails, and the agent host repeats its push. */
export function getPushRefusal({ db, forge, tasks, repositories }: Dependencies) {
  return async (
    { task_id: id }: RequestOf<typeof git.getPushRefusal>,
    { signal }: CallContext,
  ): Promise<ReplyOf<typeof git.getPushRefusal>> => {
    const { work, number, repositoryId } = await tasks.get(db, id);
    if (work === null || number === null || repositoryId === null || goalOf(work) !== 'fix')
      return { refusal: 'Nobody has asked for a fix on this branch.' };
    if (await isProjectBranch(db, repositoryId, work.branch))
      return { refusal: `No agent pushes to the project branch ${work.branch}.` };
    const remote = forge.within(signal).repository((await repositories.get(db, repositoryId)).giteaId);
    const [{ defaultBranch }, pull, isProtected] = await Promise.all([
      remote.get(),
      remote.pulls.find(number),
      remote.branches.isProtected(work.branch),
    ]);
    return { refusal: pushRefusal({ branch: work.branch, defaultBranch, pull, isProtected }) ?? null };
  };
}
