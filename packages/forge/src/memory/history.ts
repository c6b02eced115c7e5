/** Commits and branches. Files are merged as a whole, and nothing counts as renamed. */
import { sha256Hex } from '@whoosh/stdx';
import { type Context, record, refuse, type StoredCommit, type StoredRepository } from './state.ts';

type Files = StoredCommit['files'];

export function commitAt({ commits }: StoredRepository, id: string): StoredCommit {
  return commits.get(id) ?? refuse('not_found', `The commit ${id} does not exist.`);
}

export function tipOf({ branches }: StoredRepository, name: string): StoredCommit {
  return branches.get(name) ?? refuse('not_found', `The branch ${name} does not exist.`);
}

/** A commit and all that it contains, the newest first. */
export function historyOf(repository: StoredRepository, tip: StoredCommit): StoredCommit[] {
  const found = new Set([tip]);
  for (const { parents } of found) for (const id of parents) found.add(commitAt(repository, id));
  return [...repository.commits.values()].filter((commit) => found.has(commit)).toReversed();
}

/** What `tip` contains and `without` does not, the newest first. */
export function commitsBetween(
  repository: StoredRepository,
  without: StoredCommit,
  tip: StoredCommit,
): StoredCommit[] {
  const excluded = new Set(historyOf(repository, without));
  return historyOf(repository, tip).filter((commit) => !excluded.has(commit));
}

export function mergeBase(repository: StoredRepository, ours: StoredCommit, theirs: StoredCommit) {
  const known = new Set(historyOf(repository, ours));
  return historyOf(repository, theirs).find((commit) => known.has(commit)) ?? ours;
}

export function changedPaths(before: Files, after: Files): string[] {
  const paths = new Set([...before.keys(), ...after.keys()]);
  return [...paths].filter((path) => before.get(path) !== after.get(path)).toSorted();
}

export function mergeFiles(
  repository: StoredRepository,
  ours: StoredCommit,
  theirs: StoredCommit,
  { files: common } = mergeBase(repository, ours, theirs),
) {
  const files = new Map(ours.files);
  const conflicts: string[] = [];
  for (const path of changedPaths(common, theirs.files)) {
    const content = theirs.files.get(path);
    if (![common.get(path), content].includes(files.get(path))) conflicts.push(path);
    else if (content === undefined) files.delete(path);
    else files.set(path, content);
  }
  return { files, conflicts };
}

export function addCommit(
  { commits }: StoredRepository,
  login: string,
  parents: readonly StoredCommit[],
  files: Files,
): StoredCommit {
  const id = sha256Hex(crypto.randomUUID()).slice(0, 40);
  const author = `${login}@example.com`;
  return commits.getOrInsert(id, { id, parents: parents.map((parent) => parent.id), files, author });
}

/** Moves a branch. Its open pull requests get an entry in their timeline. */
export function push(context: Context, branch: string, commit: StoredCommit): void {
  const repository = context.open('write');
  const before = repository.branches.get(branch);
  const isForced = before !== undefined && !historyOf(repository, commit).includes(before);
  repository.branches.set(branch, commit);
  repository.pushedAt = context.now();
  for (const stored of repository.issues) {
    if (stored.pull?.head !== branch || stored.issue.state !== 'open') continue;
    stored.pull.headCommit = commit;
    stored.activity.push({ ...record(context, stored), type: 'pushed', head: commit.id, isForced });
  }
}
