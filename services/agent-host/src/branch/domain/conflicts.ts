/** Explains each kind of conflict to the agent, and its resolution to the reader. */
import { pathList } from '@whoosh/stdx';
import {
  type Conflict,
  type Entry,
  type FileChange,
  GONE,
  isFile,
  isGitLink,
  isSame,
} from '@whoosh/workspace/domain';

const CONFLICTS_MAX = 50;

/** A merge that waits for the agent. */
export interface MergeConflicts {
  /** The branch whose commits are merged. */
  readonly name: string;
  readonly ours: string;
  readonly theirs: string;
  readonly conflicts: readonly Conflict[];
}

/** What each side has done. `we` is the agent's side. */
function describe({ base, ours, theirs, types, related }: Conflict, we: string, they: string): string {
  const has = (type: string) => types.some((one) => one.includes(type));
  const names = related.length === 0 ? '' : ` (${pathList(related)})`;
  if (has('rename/rename')) return `both sides renamed a file, to different names${names}`;
  if (has('rename/delete'))
    return `${ours ? we : they} renamed it, and ${ours ? they : we} deleted it${names}`;
  if (has('file/directory'))
    return `one side has a file here, and the other a folder. Git has renamed the file${names}`;
  if (has('distinct'))
    return `the sides have different kinds of entries here, such as a file and a link${names}`;
  if (has('directory rename')) return `one side added it to a folder that the other side renamed${names}`;
  if (theirs === undefined) return `${they} deleted it, and ${we} changed it`;
  if (ours === undefined) return `${we} deleted it, and ${they} changed it`;
  if (isGitLink(ours)) return 'both sides moved this submodule, to different commits';
  const verb = base === undefined ? 'added' : 'changed';
  if (!isFile(ours)) return `both sides ${verb} this symbolic link`;
  if (has('binary')) return `both sides ${verb} this binary file`;
  return base === undefined ? 'both sides added this file' : 'both sides changed the same lines';
}

function hasMarkers({ ours, theirs, types }: Conflict): boolean {
  return (
    ours !== undefined &&
    theirs !== undefined &&
    isFile(ours) &&
    types.includes('contents') &&
    !types.includes('binary')
  );
}

export function conflictPrompt({ name, ours, theirs, conflicts }: MergeConflicts): string {
  const lines = conflicts.slice(0, CONFLICTS_MAX).map((conflict) => {
    const markers = hasMarkers(conflict)
      ? 'It has conflict markers.'
      : 'It has no conflict markers, so decide what remains.';
    return `- ${JSON.stringify(conflict.path)}: ${describe(conflict, 'you', name)}. ${markers}`;
  });
  const more = conflicts.length > CONFLICTS_MAX ? '\n- `git status` shows the others.' : '';
  return `The branch ${name} has new commits that conflict with yours. Their merge has begun in the current folder. These paths have conflicts:

${lines.join('\n')}${more}

Your side is the commit ${ours}, and the other side is ${theirs}. \`git show COMMIT:PATH\` shows a version, and \`git checkout --ours PATH\` or \`--theirs\` takes it.

Resolve each conflict so that the intentions of both sides remain, and remove all markers. Do not undo the work of other people without a reason, and name each such decision in the summary. Do not abort the merge: WHOOSH commits it.`;
}

/**
 * Describes the resolution for the pull request.
 *
 * @param merged the changes from our side to git's own merge
 * @param resolved the changes from our side to the result
 */
export function resolutionNotices(
  name: string,
  conflicts: readonly Conflict[],
  merged: readonly FileChange[],
  resolved: readonly FileChange[],
): string[] {
  const they = `\`${name}\``;
  const result = new Map(resolved.map(({ path, after }) => [path, after]));
  const byText = Map.groupBy(conflicts, (conflict) => {
    const decision = decisionOf(conflict, result.get(conflict.path) ?? conflict.ours ?? GONE, they);
    return `${describe(conflict, 'the agent', they)}. ${decision}`;
  });
  const undone = undoneChanges(conflicts, merged, resolved);
  return [
    ...[...byText].map(([text, group]) => `Conflict in ${pathList(group.map(({ path }) => path))}: ${text}`),
    ...(undone.length === 0
      ? []
      : [`**The merge reverts changes of ${they}** that had no conflict: ${pathList(undone)}.`]),
  ];
}

function decisionOf({ ours = GONE, theirs = GONE }: Conflict, result: Entry, they: string): string {
  if (isSame(result, theirs)) return `The agent took the side of ${they}.`;
  if (isSame(result, ours)) return `The agent kept its own side, **which reverts the change of ${they}**.`;
  return isSame(result, GONE) ? 'The agent deleted it.' : 'The agent wrote a new version.';
}

/** The paths that git could merge, and that are as on our side again. */
export function undoneChanges(
  conflicts: readonly Conflict[],
  merged: readonly FileChange[],
  resolved: readonly FileChange[],
): string[] {
  const others = new Set([
    ...conflicts.flatMap(({ path, related }) => [path, ...related]),
    ...resolved.map(({ path }) => path),
  ]);
  return merged.map(({ path }) => path).filter((path) => !others.has(path));
}
