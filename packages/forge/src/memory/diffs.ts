import { type Conflicts, type Diffs } from '../forge.ts';
import { compareVersions } from '../gitea/domain/diffs.ts';
import { type Diff } from '../model.ts';
import { changedPaths, commitAt, mergeBase, mergeFiles } from './history.ts';
import { startOf } from './pulls.ts';
import { type Context, remote, type StoredCommit, storedPull } from './state.ts';

function between({ files: before }: StoredCommit, { files: after }: StoredCommit): Diff {
  const files = changedPaths(before, after).map((path) => {
    const status = !before.has(path) ? 'added' : after.has(path) ? 'modified' : 'deleted';
    const [old, present] = [before.get(path) ?? '', after.get(path) ?? ''];
    return compareVersions({ path, status }, Buffer.from(old), Buffer.from(present));
  });
  return { files, hasAllFiles: true };
}

export function memoryDiffs(context: Context): Diffs {
  return remote<Diffs>({
    getBetween: (base, head) => between(commitAt(context.open(), base), commitAt(context.open(), head)),
    getOfPull(number) {
      const stored = storedPull(context.open(), number);
      return between(startOf(context.open(), stored), stored.pull.headCommit);
    },
  });
}

export function memoryConflicts(context: Context): Conflicts {
  const at = (id: string) => commitAt(context.open(), id);
  return remote<Conflicts>({
    findMergeBase: (base, head) => mergeBase(context.open(), at(base), at(head)).id,
    list: (base, head) => mergeFiles(context.open(), at(base), at(head)).conflicts,
  });
}
