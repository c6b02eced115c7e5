/** Many workflows check the format in two statements: a formatter rewrites the files, and git fails when one has changed. */
import { rewritesSources } from '@whoosh/ecosystems';
import { type JobLine } from './job-facts.ts';
import { type Line } from '../../../plan/plan.ts';

/** Matches `git diff --exit-code` and `test -z "$(git status --porcelain)"`. */
const CLEAN_TREE =
  /^(?:\{ )?(?:git (?:--no-pager )?diff\S* (?:[^|;&]* )?--(?:exit-code|quiet)\b|(?:test|\[\[?) -z "?\$\(git (?:status|diff)\b)/;

export function demandsCleanTree({ text }: Line): boolean {
  return CLEAN_TREE.test(text);
}

/** Returns how many of the last lines are formatters that can run in the shell of `demand`. */
export function countFormatters(lines: readonly JobLine[], demand: Line): number {
  const shellOf = ({ folder, prelude, env }: Line): string => JSON.stringify([folder, prelude, env]);
  const isFormatter = (line: JobLine): boolean =>
    line.role === 'setup' &&
    shellOf(line) === shellOf(demand) &&
    rewritesSources(line.reached[0]?.bare ?? '');
  return lines.length - 1 - lines.findLastIndex((line) => !isFormatter(line));
}
