/** Whether an agent has taken back what a bot has changed in one file. It compares lines, so it needs to know no package manager. */
import { isGenerated } from '../../prompts/diff.ts';

/** The file in five commits. Undefined where it does not exist. */
export interface Versions {
  readonly before: string | undefined;
  readonly updated: string | undefined;
  /** The present base branch. */
  readonly base: string | undefined;
  /** The text of the file when the round began. What a person has changed until then is not the agent's doing. */
  readonly begun: string | undefined;
  readonly head: string | undefined;
}

export function isUndone(path: string, { before, updated, base, begun, head }: Versions): boolean {
  const [old, wanted] = [linesOf(before), linesOf(updated)];
  const removed = old.difference(wanted);
  const superseded = removed.difference(linesOf(base)).size;
  // The base has changed the same lines meanwhile, so a conflict can end with its version.
  if (superseded > 0 && superseded === removed.size) return false;
  const added = wanted.difference(old).intersection(linesOf(begun));
  const lost = added.difference(linesOf(head)).size;
  // A package manager that writes its lock file again can choose other indirect dependencies.
  return isGenerated(path) ? lost > added.size / 2 : lost > superseded;
}

/** A further dependency can add a comma to a line, and a formatter can change its spaces. */
function linesOf(text = ''): Set<string> {
  return new Set(text.split('\n').map((line) => line.replaceAll(/\s/g, '').replace(/,$/, '')));
}
