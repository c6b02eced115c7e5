import { readRulesFile, RULES_FILE } from '@whoosh/repository-rules';
import { type Repository } from '@whoosh/workspace/git';
import { type RepositoryRules } from '../rules/repository-rules.ts';
import { chooseSeedScript } from '../rules/seed-script.ts';

/** Returns the new file of a tree that its `preview.seed` names. */
export async function findSeedScript(
  repository: Repository,
  base: string,
  tree: string,
  rules: Pick<RepositoryRules, 'paths'>,
): Promise<string | undefined> {
  const file = readRulesFile(await repository.read(tree, RULES_FILE));
  const command = typeof file === 'string' ? undefined : file.preview?.seed;
  if (command === undefined) return undefined;
  const known = new Set(await repository.paths(base));
  const added = (await repository.changes(base, tree)).flatMap(({ path, after }) =>
    after.mode.startsWith('100') && !known.has(path) ? path : [],
  );
  return chooseSeedScript(command, added, rules);
}
