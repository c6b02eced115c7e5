import { readFile, stat } from 'node:fs/promises';
import { secretsIn } from '@whoosh/stdx';
import { type Commit, parseDiff } from '@whoosh/workspace/domain';
import { newLfsObjects } from '../git/lfs.ts';
import { type WorkRepository } from '../git/work-repository.ts';
import { referenceOf, type ReplayParts } from './replay.ts';

/** A larger file of Git LFS is not searched for secrets. */
const LFS_BYTES_MAX = 4 * 1024 * 1024;

type Parts = Pick<ReplayParts, 'repository' | 'remote' | 'secrets'>;

/** The secrets in the lines that a change adds, as sentences. */
export async function secretsBetween(
  { repository, secrets }: Parts,
  from: string,
  to: string,
): Promise<string[]> {
  return parseDiff(await repository.diff(from, to)).flatMap(({ path, added }) => {
    const kinds = secretsIn(added.map(({ text }) => text).join('\n'), secrets());
    return kinds.map((kind) => `${path} contains a secret: ${kind}`);
  });
}

/** The same for the files of Git LFS that a push of `tip` would upload. */
export async function secretsInLfs(
  { repository, secrets }: Parts,
  tip: string,
  pushed: readonly string[],
): Promise<string[]> {
  const found: string[] = [];
  for (const { id, file } of await newLfsObjects(repository, tip, pushed)) {
    const kinds =
      (await stat(file)).size > LFS_BYTES_MAX ? [] : secretsIn(await readFile(file, 'latin1'), secrets());
    found.push(
      ...kinds.map((kind) => `the file of Git LFS with the id ${id.slice(0, 10)} contains a secret: ${kind}`),
    );
  }
  return found;
}

/** Whether one of these commits adds a secret. A later commit that removes it does not help: the history would keep it. */
export async function hasSecrets(parts: Parts, commits: readonly Commit[]): Promise<boolean> {
  for (const { id, parents } of commits) {
    if ((await secretsBetween(parts, await referenceOf(parts.repository, parents), id)).length > 0)
      return true;
  }
  return false;
}

/**
 * Replaces the unpushed commits up to `tip` by one with the same files.
 *
 * @param onto a further commit that the result must contain
 */
export async function squash(
  { repository, remote }: Parts,
  tip: string,
  commits: readonly Commit[],
  onto?: string,
): Promise<string> {
  const ids = new Set(commits.map(({ id }) => id));
  const below =
    commits.length === 0
      ? [tip]
      : commits.flatMap(({ parents }) => parents.filter((parent) => !ids.has(parent)));
  const parents = await repository.independent(onto === undefined ? below : [onto, ...below]);
  const tree = await repository.treeOf(tip);
  const message =
    (commits.findLast((commit) => commit.parents.length === 1) ?? commits.at(-1))?.message ??
    'Continue the work\n';
  return (await unchanged(repository, parents, tree)) ?? (await remote.commit({ tree, parents, message }));
}

/** The only parent, when a commit with this tree would change nothing. */
export async function unchanged(
  repository: WorkRepository,
  [parent, ...others]: readonly string[],
  tree: string,
): Promise<string | undefined> {
  return parent !== undefined && others.length === 0 && tree === (await repository.treeOf(parent))
    ? parent
    : undefined;
}
