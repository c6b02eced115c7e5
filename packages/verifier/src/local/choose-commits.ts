import { IGNORED_PATTERNS } from '@whoosh/ecosystems';
import { pathList } from '@whoosh/stdx';
import { InvalidInput, type UserCheckout } from '@whoosh/workspace';
import { type Repository } from '@whoosh/workspace/git';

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
 * default branch. A named commit that the default branch has already is compared with its parent. Without a default branch, the working tree
 * is compared with `HEAD`.
 */
export async function chooseCommits(
  checkout: UserCheckout,
  repository: Repository,
  wanted: WantedCommits,
): Promise<ChosenCommits> {
  const tip =
    wanted.commit === undefined
      ? await checkout.findCommit('HEAD')
      : await requireCommit(checkout, wanted.commit);
  const base = await findBase(checkout, tip, wanted);
  for (const commit of new Set([tip, base?.commit]))
    if (commit !== undefined) await checkout.fetchFiles(commit);
  if (tip !== undefined && wanted.commit !== undefined)
    return { head: tip, isUncommitted: false, base, notices: [] };
  const { tree, leftOut } = await checkout.writeTree(repository.folder, IGNORED_PATTERNS);
  const notices =
    leftOut.length === 0
      ? []
      : [`Left out, because they are uncommitted files of other repositories: ${pathList(leftOut)}.`];
  if (tip !== undefined && tree === (await repository.treeOf(tip)))
    return { head: tip, isUncommitted: false, base, notices };
  const head = await repository.line(['commit-tree', tree, ...(tip === undefined ? [] : ['-p', tip])], {
    input: '',
  });
  return { head, isUncommitted: true, base, notices };
}

async function findBase(
  checkout: UserCheckout,
  tip: string | undefined,
  wanted: WantedCommits,
): Promise<ChosenCommits['base']> {
  const name = wanted.base ?? (await checkout.findDefaultBranch());
  const target = name === undefined ? tip : await requireCommit(checkout, name);
  if (tip === undefined || target === undefined) return undefined;
  const commit = await checkout.run(['merge-base', target, tip], { accept: [0, 1] });
  if (commit === '')
    throw new InvalidInput(
      `The change has no commit in common with ${name}. Name another base, or fetch more history.`,
    );
  if (wanted.base !== undefined || wanted.commit === undefined || commit !== tip)
    return { commit, name: name ?? 'HEAD' };
  const parent = await checkout.findCommit(`${tip}^`);
  if (parent === undefined && /^tree \w+\nparent /.test(await checkout.run(['cat-file', 'commit', tip])))
    throw new InvalidInput(
      `This shallow clone lacks the parent of ${wanted.commit}. Run \`git fetch --deepen=1\`.`,
    );
  return parent === undefined ? undefined : { commit: parent, name: 'its parent' };
}

async function requireCommit(checkout: UserCheckout, name: string): Promise<string> {
  if (name.includes('..'))
    throw new InvalidInput(`"${name}" is a range. Name its end as the commit, and its start as the base.`);
  const commit = (await checkout.findCommit(name)) ?? (await checkout.findCommit(`origin/${name}`));
  if (commit === undefined) throw new InvalidInput(`This repository has no branch, tag or commit "${name}".`);
  return commit;
}
