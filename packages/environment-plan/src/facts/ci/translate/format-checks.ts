/** Many workflows check the format in two statements: a formatter rewrites the files, and git fails when one has changed. */
import { rewritesSources } from '@whoosh/ecosystems';
import { type ReachedCommand } from '../../../shell/reach.ts';
import { type Line } from '../../../shell/lines.ts';

/** Matches `git diff --exit-code` and `test -z "$(git status --porcelain)"`. */
const CLEAN_TREE =
  /^(?:\{ )?(?:git (?:--no-pager )?diff\S* (?:[^|;&]* )?--(?:exit-code|quiet)\b|(?:test|\[\[?) -z "?\$\(git (?:status|diff)\b)/;

interface RoledLine extends Line {
  readonly role: string;
  readonly reached: readonly ReachedCommand[];
}

export function demandsCleanTree({ text }: Line): boolean {
  return CLEAN_TREE.test(text);
}

/** Returns how many of the last lines are formatters that can run in the shell of `demand`. */
export function countFormatters(lines: readonly RoledLine[], demand: Line): number {
  const shellOf = ({ folder, prelude, env }: Line): string => JSON.stringify([folder, prelude, env]);
  const isFormatter = (line: RoledLine): boolean =>
    line.role === 'setup' &&
    shellOf(line) === shellOf(demand) &&
    rewritesSources(line.reached[0]?.bare ?? '');
  return lines.length - 1 - lines.findLastIndex((line) => !isFormatter(line));
}
