import { type Merging } from '../forge.ts';
import { type CommitNode } from '../model.ts';
import { type Context, refuse, remote, type StoredRepository } from './state.ts';

/** A commit and all that it contains, newest first. */
function historyOf({ branches }: StoredRepository, tip: string): CommitNode[] {
  const known = new Map(branches.values().flatMap(({ history }) => history.map((node) => [node.id, node])));
  const ids = new Set([tip]);
  return Array.from(ids.values(), (id) => {
    const node = known.get(id) ?? refuse('not_found', `The commit ${id} does not exist.`);
    for (const parent of node.parents) ids.add(parent);
    return node;
  });
}

export function memoryMerging(context: Context): Merging {
  return remote<Merging>({
    listCommits(tip, without, limit) {
      const excluded = new Set(historyOf(context.open(), without).map(({ id }) => id));
      return historyOf(context.open(), tip)
        .filter(({ id }) => !excluded.has(id))
        .slice(0, limit);
    },
  });
}
