import { type MergedTree } from '@whoosh/workspace/domain';
import { type WorkRepository } from '../git/work-repository.ts';
import { resolutionNotices } from './domain/conflicts.ts';
import { isOwnCommit, type ReplayParts } from './replay.ts';

/** The newest ones. A later merge that resolves the same path again makes an older notice less useful. */
const MERGES_MAX = 20;

/** How the merges of WHOOSH and of the agent on a branch have resolved their conflicts, in all rounds after the commit `since`. */
export async function resolutionsOf(
  { repository, remote }: Pick<ReplayParts, 'repository' | 'remote'>,
  head: string,
  base: { readonly name: string; readonly commit: string },
  branch: string,
  since: string,
): Promise<string[]> {
  const commits = await repository.commits(head, [base.commit, since]);
  const merges = commits.filter((commit) => commit.parents.length === 2 && isOwnCommit(commit, remote));
  const notices: string[] = [];
  for (const {
    id,
    parents: [ours = '', theirs = ''],
  } of merges.slice(-MERGES_MAX)) {
    const name = (await repository.isAncestor(theirs, base.commit)) ? base.name : branch;
    notices.push(...(await resolutionOf(repository, name, ours, await repository.merge(ours, theirs), id)));
  }
  return [...new Set(notices)];
}

export async function resolutionOf(
  repository: WorkRepository,
  name: string,
  ours: string,
  merged: MergedTree,
  result: string,
): Promise<string[]> {
  return resolutionNotices(
    name,
    merged.conflicts,
    await repository.changes(ours, merged.tree),
    await repository.changes(ours, result),
  );
}
