import { type Diffs } from '../forge.ts';
import { compareVersions } from '../gitea/domain/diffs.ts';
import { type Diff } from '../model.ts';
import { branchAt, memoryConflicts } from './ci.ts';
import { memoryPulls } from './code.ts';
import { type Context, refuse } from './state.ts';

/** Knows no renames. */
export function memoryDiffs(context: Context): Diffs {
  const between = (base: string, head: string): Diff => {
    const [before, after] = [branchAt(context, base).files, branchAt(context, head).files];
    const files = [...new Set([...before.keys(), ...after.keys()])]
      .filter((path) => before.get(path) !== after.get(path))
      .toSorted()
      .map((path) => {
        const status = !before.has(path) ? 'added' : after.has(path) ? 'modified' : 'deleted';
        const [old, present] = [before.get(path) ?? '', after.get(path) ?? ''];
        return compareVersions({ path, status }, Buffer.from(old), Buffer.from(present));
      });
    return { files, hasAllFiles: true };
  };
  return {
    getBetween: (base, head) => Promise.try(between, base, head),
    async getOfPull(number) {
      const pull =
        (await memoryPulls(context).find(number)) ?? refuse('not_found', `#${number} does not exist.`);
      const base = context.open().branches.get(pull.baseBranch)?.commit ?? '';
      return between(
        (await memoryConflicts(context).findMergeBase(base, pull.headCommit)) ?? base,
        pull.headCommit,
      );
    },
  };
}
