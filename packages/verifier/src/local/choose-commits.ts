import { IGNORED_PATTERNS } from '@whoosh/ecosystems';
import { pathList } from '@whoosh/stdx';
import { InvalidInput, type UserCheckout } from '@whoosh/workspace';
import { type Repository } from '@whoosh/workspace/git';
import { findDefaultBranches, listRemotes } from './default-branches.ts';

export interface WantedCommits {
  /** By default, the working tree with its untracked files. */
  readonly commit?: string | undefined;
  readonly base?: string | undefined;
}

export interface ChosenCommits {
  /** For uncommitted changes, this commit exists only in the private repository. */
  readonly head: string;
  readonly isUncommitted: boolean;
  /** Undefined for the first commit of a repository. */
  readonly base: { readonly commit: string; readonly name: string } | undefined;
  readonly notices: readonly string[];
}

/**
 * Chooses what to compare. As in a pull request, the base is the commit at which the change has left its base branch, by default the
 * nearest default branch of any remote. A named commit that the default branch has already is compared with its parent.
 */
export async function chooseCommits(
  checkout: UserCheckout,
  repository: Repository,
  wanted: WantedCommits,
): Promise<ChosenCommits> {
  const named = wanted.commit === undefined ? undefined : await requireCommit(checkout, wanted.commit);
  const tip = named ?? (await checkout.findCommit('HEAD'));
  const merged = named === undefined ? await checkout.readState('MERGE_HEAD') : [];
  const parents = tip === undefined ? [] : [tip, ...merged];
  const base = await findBase(checkout, parents, wanted);
  for (const commit of new Set([...parents, base?.commit]))
    if (commit !== undefined) await checkout.fetchFiles(commit);
  if (named !== undefined) return { head: named, isUncommitted: false, base, notices: [] };
  const { tree, leftOut } = await checkout.writeTree(repository.folder, IGNORED_PATTERNS);
  const notices: string[] = [];
  if (leftOut.length > 0)
    notices.push(`Left out, because they are uncommitted files of other repositories: ${pathList(leftOut)}.`);
  if ((await checkout.readState('rebase-merge/git-rebase-todo')).length > 0)
    notices.push('A rebase is in progress. The commits that it has not applied yet are left out.');
  if (tip !== undefined && merged.length === 0 && tree === (await repository.treeOf(tip)))
    return { head: tip, isUncommitted: false, base, notices };
  return { head: await repository.commitTree(tree, parents, ''), isUncommitted: true, base, notices };
}

async function findBase(
  checkout: UserCheckout,
  parents: readonly string[],
  wanted: WantedCommits,
): Promise<ChosenCommits['base']> {
  const [tip] = parents;
  const names = wanted.base === undefined ? await findDefaultBranches(checkout, tip) : [wanted.base];
  const forks = [];
  for (const name of names) {
    const target = await requireCommit(checkout, name);
    // Git compares the first commit with a merge of all others.
    const commit = tip && (await checkout.run(['merge-base', target, ...parents], { accept: [0, 1] }));
    if (!commit) continue;
    const distance = Number(await checkout.run(['rev-list', '--count', ...parents, `^${commit}`]));
    forks.push({ distance, base: { commit, name: name === tip && !wanted.base ? 'HEAD' : name } });
  }
  if (tip === undefined) return undefined;
  const base = forks.toSorted((one, other) => one.distance - other.distance)[0]?.base;
  if (base === undefined)
    throw new InvalidInput(
      `The change has no commit in common with ${names[0]}. Name another base, or fetch more history: in a shallow clone, run \`git fetch --unshallow\`.`,
    );
  if (wanted.base !== undefined || wanted.commit === undefined || base.commit !== tip) return base;
  const parent = await checkout.findCommit(`${tip}^`);
  if (parent === undefined && (await lacksParent(checkout, tip)))
    throw new InvalidInput(
      `This shallow clone lacks the parent of ${wanted.commit}. Run \`git fetch --deepen=1\`.`,
    );
  return parent === undefined ? undefined : { commit: parent, name: 'its parent' };
}

/** For a commit that git shows without a parent: whether that is only the end of a shallow clone. */
export async function lacksParent(checkout: UserCheckout, commit: string): Promise<boolean> {
  return /^tree \w+\nparent /.test(await checkout.run(['cat-file', 'commit', commit]));
}

export async function requireCommit(checkout: UserCheckout, name: string): Promise<string> {
  if (name.includes('..'))
    throw new InvalidInput(`"${name}" is a range. Name its end as the commit, and its start as the base.`);
  let commit = await checkout.findCommit(name);
  for (const remote of commit ? [] : await listRemotes(checkout))
    commit ??= await checkout.findCommit(`${remote}/${name}`);
  if (commit === undefined)
    throw new InvalidInput(
      `This repository has no branch, tag or commit "${name}". Correct the name, or fetch it.`,
    );
  return commit;
}
