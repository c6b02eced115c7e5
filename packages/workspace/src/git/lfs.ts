import { pathList } from '@whoosh/stdx';
import { type Repository } from './repository.ts';

export async function usesLfs(repository: Repository, tree: string): Promise<boolean> {
  if (!repository.mayHave(tree, '.gitattributes')) return false;
  const args = ['grep', '--quiet', 'filter=lfs', tree, '--', ':(glob)**/.gitattributes'];
  const search = async () => String((await repository.answer(args, { accept: [0, 1] })).code);
  return (await repository.known.ask('lfs', [repository.known.tree(tree) ?? tree], search)) === '0';
}

/** @param listed the output of `git lfs ls-files`; undefined when the machine has no git-lfs */
export function lfsNotice(listed: string | undefined): string[] {
  if (listed === undefined) {
    return [
      'This repository uses Git LFS, but git-lfs is not installed where the checks run. The checkout has only the pointers to these files.',
    ];
  }
  const pointers = [...listed.matchAll(/^\w+ - (.+)$/gm)].map(([, path = '']) => path);
  return pointers.length === 0
    ? []
    : [`Git LFS could not download ${pathList(pointers)}. The checkout has only the pointers.`];
}
