import { RULES_FILE } from '@whoosh/agent-profiles';
import { readRulesFile } from '@whoosh/repository-rules';
import { canonicalJson } from '@whoosh/stdx';
import { type FileChange, GONE, isGitLink } from '@whoosh/workspace/domain';
import { type Checkout } from '../git/checkout.ts';
import { filesOutsideLfs } from '../git/lfs.ts';
import { type WorkRepository } from '../git/work-repository.ts';
import { agentChanges, type LeftOut, type LeftOutReason } from './domain/left-out.ts';

const LINK_MODE = '120000';

export interface ChangeRules {
  readonly repository: WorkRepository;
  readonly checkout: Checkout;
  readonly whyHeldBack: (path: string) => LeftOutReason | undefined;
  /** Returns the one new file of a tree that is allowed although it is held back. */
  readonly findException?: ((tree: string) => Promise<string | undefined>) | undefined;
}

export interface AllowedTree {
  readonly tree: string;
  readonly leftOut: readonly (LeftOut & FileChange)[];
}

/**
 * The tree of `reference` with those changes towards `wanted` that the agent has made, and may make.
 *
 * @param overlay how the checkout differed from its commit before the agent worked
 */
export async function allowedTree(
  rules: ChangeRules,
  reference: string,
  wanted: string,
  overlay: readonly FileChange[],
): Promise<AllowedTree> {
  const { repository } = rules;
  const [former, exception] = [await rules.findException?.(reference), await rules.findException?.(wanted)];
  // A former exception leaves the branch, so that there is never a second one.
  const target =
    former === undefined || former === exception
      ? wanted
      : await repository.apply(wanted, [{ path: former, before: GONE, after: GONE }]);
  const changes = agentChanges(await repository.changes(reference, target), overlay);
  const isUpkeepChanged = await changesUpkeep(repository, reference, wanted, changes);
  const whyHeldBack = (path: string): LeftOutReason | undefined =>
    (path === former || path === exception ? undefined : rules.whyHeldBack(path)) ??
    (isUpkeepChanged && path === RULES_FILE ? 'upkeep' : undefined);
  const outsideLfs = new Set(await filesOutsideLfs(repository, wanted, changes));
  const leftOut: (LeftOut & FileChange)[] = [];
  const kept: FileChange[] = [];
  for (const change of changes) {
    const reason = outsideLfs.has(change.path)
      ? 'lfs'
      : (whyHeldBack(change.path) ?? (await linkProblem(change, rules)));
    if (reason === undefined) kept.push(change);
    else leftOut.push({ ...change, reason });
  }
  const tree = await repository.apply(reference, kept);
  // A file in the place of a protected folder would remove what is in it, and a folder in the place of a protected file would remove the file.
  const removed =
    kept.length === 0
      ? []
      : (await repository.changes(reference, tree)).filter(({ path }) => whyHeldBack(path) !== undefined);
  if (removed.length === 0) return { tree, leftOut };
  const displaced = ({ path }: FileChange) =>
    removed.find((held) => held.path.startsWith(`${path}/`) || path.startsWith(`${held.path}/`));
  return {
    tree: await repository.apply(
      reference,
      kept.filter((change) => displaced(change) === undefined),
    ),
    leftOut: [
      ...leftOut,
      ...kept.flatMap((change) => {
        const held = displaced(change);
        return held === undefined ? [] : { ...change, reason: whyHeldBack(held.path) ?? 'protected' };
      }),
    ],
  };
}

/** Through a link, an agent could change the keys in another file. */
async function changesUpkeep(
  repository: WorkRepository,
  reference: string,
  wanted: string,
  changes: readonly FileChange[],
): Promise<boolean> {
  const change = changes.find(({ path }) => path === RULES_FILE);
  if (change === undefined) return false;
  const upkeepOf = async (tree: string): Promise<string> => {
    const file = readRulesFile(await repository.read(tree, RULES_FILE));
    return canonicalJson((typeof file === 'string' ? undefined : file.upkeep) ?? null);
  };
  return change.after.mode === LINK_MODE || (await upkeepOf(reference)) !== (await upkeepOf(wanted));
}

async function linkProblem(
  { path, after }: FileChange,
  { checkout }: ChangeRules,
): Promise<LeftOutReason | undefined> {
  if (!isGitLink(after)) return undefined;
  if (!(await checkout.submodules.paths()).includes(path)) return 'link';
  return (await checkout.submodules.isLocalCommit(path, after.id)) ? 'localSubmodule' : undefined;
}
