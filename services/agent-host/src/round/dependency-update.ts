/** What a round does differently when it repairs the failed update of a bot. It never pushes to the branch of the bot. */
import { pathList } from '@whoosh/stdx';
import { isUndone } from './domain/undone-update.ts';
import { type Round, RoundFailure } from './round.ts';

/** Starts the branch of the task at the commit of the bot, and returns it. Undefined for any other task, and after the first result. */
export async function beginWithUpdate({
  task,
  git: { repository, remote },
}: Round): Promise<string | undefined> {
  const update = task.request?.upkeep?.update;
  if (update === undefined || task.pull_request !== null) return undefined;
  await fetchUpdate(repository, update);
  await remote.push(update.commit, task.branch, undefined);
  return (await repository.fetch([task.branch])).get(task.branch);
}

export async function fetchUpdate(
  repository: Round['git']['repository'],
  { number, commit }: { readonly number: number; readonly commit: string },
): Promise<void> {
  if (!(await repository.has(commit)) && !(await repository.fetchPull(number, commit)))
    throw new RoundFailure(`Gitea no longer has commit ${commit} of the update.`);
}

/** Why the present head must not be pushed. Each is the end of a sentence. */
export async function updateProblems(
  { task, git: { repository } }: Round,
  { branch, start }: { readonly branch: Readonly<Record<'head' | 'base', string>>; readonly start: string },
): Promise<string[]> {
  const update = task.request?.upkeep?.update;
  if (update === undefined) return [];
  await fetchUpdate(repository, update);
  const from = await repository.mergeBase(branch.base, update.commit);
  const commits = [from, update.commit, branch.base, start, branch.head];
  const undone: string[] = [];
  for (const { path } of await repository.changes(from, update.commit)) {
    const texts = await Array.fromAsync(commits, (commit) => repository.read(commit, path));
    const [before, updated, base, begun, head] = texts;
    if (isUndone(path, { before, updated, base, begun, head })) undone.push(path);
  }
  return undone.length === 0 ? [] : [`it reverts the update in ${pathList(undone)}`];
}
