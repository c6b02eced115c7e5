/** Follows the commit at which the own commits of a pull request begin. */
import { type ForgeRepository, isForgeError, type PullRequest } from '@whoosh/forge';
import { type ForkPoint } from './domain/fork-point.ts';
import { type PullContext } from './pull-context.ts';

/** Asks the forge only after the head or the base has changed. */
export async function readForkPoint(
  { task, team, remote, shown }: PullContext,
  pull: PullRequest,
): Promise<ForkPoint> {
  const { headCommit, baseBranch, baseCommit } = pull;
  const stored = shown.value.forkPoint;
  const known = stored ?? { branch: task.work.baseBranch, isForeign: false };
  // An agent that has begun on the former base can still push commits of it.
  const branch = team.isIdle ? baseBranch : known.branch;
  const cacheKey = [headCommit, baseCommit, branch].join(' ');
  if (stored?.cacheKey === cacheKey || baseCommit === '') return known;
  const foreign = await findForeign(remote, await listFormerBases(remote, known, baseBranch), pull);
  const point =
    foreign === undefined
      ? { branch, commit: await remote.conflicts.findMergeBase(baseCommit, headCommit), isForeign: false }
      : { branch: known.branch, commit: foreign, isForeign: true };
  await shown.save({ forkPoint: { ...point, cacheKey } });
  return point;
}

/** Commits of the base on which the work was built, oldest first. */
export async function listFormerBases(
  { branches }: ForgeRepository,
  { branch, commit }: Pick<ForkPoint, 'branch' | 'commit'>,
  baseBranch: string,
): Promise<string[]> {
  const tip = branch === baseBranch ? undefined : await branches.findCommit(branch);
  return [commit, tip].filter((each) => each !== undefined);
}

/** The newest commit of a former base that the head has, and the present base lacks. */
async function findForeign(
  { merging, conflicts }: ForgeRepository,
  former: readonly string[],
  { headCommit, baseCommit }: PullRequest,
): Promise<string | undefined> {
  const isLacking = async (commit: string): Promise<boolean> =>
    commit !== baseCommit && (await merging.listCommits(commit, baseCommit, 1)).length > 0;
  for (const commit of former.toReversed()) {
    try {
      const shared = (await isLacking(commit))
        ? await conflicts.findMergeBase(commit, headCommit)
        : undefined;
      if (shared !== undefined && (await isLacking(shared))) return shared;
    } catch (error) {
      // Gitea deletes only a commit that no branch has.
      if (!isForgeError(error, 'not_found')) throw error;
    }
  }
  return undefined;
}
