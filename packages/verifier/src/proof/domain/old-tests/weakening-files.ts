import { type Change } from '../change/change.ts';
import { linesOnlyIn, subtract } from '../change/changed-file.ts';
import { isEdited } from '../change/match-tests.ts';
import { affectsOthers } from '../change/test-facts.ts';
import { readFindings } from './weakened.ts';

/**
 * The files that can have weakened the tests of a change. A runner's report seldom names files, so this lists each existing test file
 * that has not only grown, and each setting that can leave tests out. Without any, every file can be the cause.
 */
export function findWeakeningFiles(change: Change): string[] {
  const all = change.files.map(({ path }) => path);
  const existing = change.testFiles.flatMap((file) =>
    file.before !== undefined || affectsOthers(file) ? file.path : [],
  );
  const guesses = [all.filter((path) => canWeaken(path, change)), [...existing, ...change.changedCommands]];
  return [...new Set(guesses.find((paths) => paths.length > 0) ?? all)];
}

function canWeaken(path: string, change: Change): boolean {
  const isOwn = (file: { readonly path: string } | undefined) => file?.path === path;
  const [files, testFiles] = [change.files.filter(isOwn), change.testFiles.filter(isOwn)];
  const pairs = change.pairs.filter(({ before, after }) => isOwn(before ?? after));
  return (
    pairs.some((pair) => pair.before && isEdited(pair)) ||
    testFiles.some(({ role, before, after, rest }) =>
      role === 'data'
        ? linesOnlyIn(before, after).length > 0
        : subtract(rest.before.tokens, rest.after.tokens).length > 0,
    ) ||
    readFindings({ ...change, files, product: change.product.filter(isOwn), testFiles, pairs }).some(
      ({ is }) => is !== 'value',
    )
  );
}
