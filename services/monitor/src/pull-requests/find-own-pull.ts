import { type ForgeRepository, type Forge, type PullRequest } from '@whoosh/forge';
import { type AttemptContext } from '../tasks/attempt-context.ts';
import { isDone } from './domain/evidence.ts';

/**
 * The branch into which a new pull request goes. A person can rename or delete the planned one while agents work. Then it is the present
 * default branch.
 */
export async function presentBranch(remote: ForgeRepository, planned: string): Promise<string> {
  const { defaultBranch } = await remote.get();
  return planned === defaultBranch || (await remote.branches.exists(planned)) ? planned : defaultBranch;
}

/**
 * Finds a pull request that WHOOSH has opened, although the monitor stopped before it stored the number. The base can have another name
 * by now, or a person can have chosen another base.
 */
export async function findOwnPull(
  forge: Forge,
  remote: ForgeRepository,
  { baseBranch, branch }: { readonly baseBranch: string; readonly branch: string },
): Promise<PullRequest | undefined> {
  const own = await forge.getOwnUser();
  const open = (await remote.pulls.listOpen()).find(
    ({ author, headBranch }) => headBranch === branch && own !== undefined && author?.id === own.id,
  );
  return open ?? remote.pulls.findOwn(await presentBranch(remote, baseBranch), branch);
}

/** Undefined while the attempt has no pull request. */
export async function findPull(
  { forge }: { readonly forge: Forge },
  { due, remote, results }: Omit<AttemptContext, 'task'>,
): Promise<PullRequest | undefined> {
  if (due.pullRequest !== null) return remote.pulls.find(due.pullRequest);
  const hasCommit = results.some(isDone);
  return hasCommit ? findOwnPull(forge, remote, due) : undefined;
}
