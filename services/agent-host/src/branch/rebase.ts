/** Puts the own changes of a branch onto another commit, without a merge commit. */
import { type Commit } from '@whoosh/workspace/domain';
import { withCredit } from './domain/messages.ts';
import { COMMITS_MAX, type ReplayParts } from './replay.ts';

type Parts = Pick<ReplayParts, 'repository' | 'remote'>;

/**
 * Makes the commits again, one by one. Returns undefined when one has a conflict, or they do not lead to this tree: a merge commit can have
 * had changes of its own.
 *
 * @param commits without merge commits, parents first
 */
export async function rebase(
  { repository, remote }: Parts,
  commits: readonly Commit[],
  onto: string,
  tree: string,
): Promise<string | undefined> {
  if (commits.length > COMMITS_MAX) return undefined;
  let tip = onto;
  for (const commit of commits) {
    const [parent = ''] = commit.parents;
    const merged = await repository.mergeSince(parent, tip, commit.id);
    if (merged.conflicts.length > 0) return undefined;
    if (parent === tip) tip = commit.id;
    else if (merged.tree !== (await repository.treeOf(tip)))
      tip = await remote.commit({
        tree: merged.tree,
        parents: [tip],
        date: commit.date,
        message: withCredit(commit, remote.author),
      });
  }
  return (await repository.treeOf(tip)) === tree ? tip : undefined;
}

/** Returns the message of one commit that replaces these commits. The message names each of their authors. */
export function combinedMessage({ remote }: Parts, commits: readonly Commit[]): string | undefined {
  const last = commits.at(-1);
  return (
    last &&
    commits.reduce((message, { author }) => withCredit({ message, author }, remote.author), last.message)
  );
}
