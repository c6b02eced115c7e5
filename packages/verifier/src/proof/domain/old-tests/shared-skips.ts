/** A mark of a suite, in a helper or in a subtest weakens only the old tests that it reaches. */
import { TEST_WORDS } from '@whoosh/ecosystems/languages';
import { type Change, type TestFile } from '../change/change.ts';
import { mentions, subtract } from '../change/changed-file.ts';
import { tokensOf } from '../change/code-lines.ts';
import { findTests, type Forms, type TestCode } from '../change/test-cases.ts';
import { parse } from '../syntax/parse.ts';
import * as tree from '../syntax/tree.ts';

/** With more new marks in a file, they count as reaching all of its tests. */
const MARKS_MAX = 50;

/** @param kept the old tests that are now in this file */
export function skipsOldTests({ testFiles }: Change, file: TestFile, kept: readonly Forms[]): boolean {
  const origins = testFiles.filter((each) => kept.some(({ before }) => before.path === each.path));
  const keyOf = (statement: tree.Statement) => tree.flatten(tree.ownNodesOf(statement)).join();
  const [old, now] = [origins.flatMap(({ rest }) => findMarked(rest.before)), findMarked(file.rest.after)];
  const gained = new Set(subtract(now, old, keyOf).map(keyOf));
  const marked = now.filter((each) => gained.has(keyOf(each)));
  const isKept = ({ start }: tree.Statement) => kept.some(({ after }) => after.code.start === start);
  // Other files can use an old definition too.
  const isNew = (name: string) => !origins.some(({ before = '' }) => mentions(before, name));
  const all = tree.withInner(parse(file.path, file.after));
  return marked.length > MARKS_MAX || marked.some((each) => findReached(each, all, isNew).some(isKept));
}

/** Whether all new marks of a test are in subtests, and all of its old code is outside of these. */
export function skipsOnlyNewSubtests(before: TestCode, after: TestCode): boolean {
  const marked = after.code.body
    .flatMap(tree.withInner)
    .filter((each) => each.body.length > 0 && tree.has(each, 'test', 'subtest'))
    .filter((each) => tree.marksWithin(each, 'skip').length > 0);
  const marks = new Set(marked.flatMap((each) => tree.marksWithin(each, 'skip')));
  const running = tokensOf(tree.codeOf(tree.tokensOutside(after.code.tokens, marked)));
  return after.skips - marks.size <= before.skips && subtract(before.tokens, running).length === 0;
}

function findMarked({ code }: TestCode): tree.Statement[] {
  return tree.withInner(code).filter((each) => tree.has(each, 'skip'));
}

/** Returns the tests of the nearest statement around it that has some. A new definition on the way there stands for the places that use it. */
function findReached(
  inner: tree.Statement,
  all: readonly tree.Statement[],
  isNew?: (name: string) => boolean,
): tree.Statement[] {
  for (const each of all.filter(({ start, end }) => start <= inner.start && inner.end <= end).toReversed()) {
    const [tests, name] = [findTests(each), tree.nameOf(each)];
    if (tests.length > 0) return tests;
    if (TEST_WORDS.skipsAtOnce.test(tree.print(tree.ownNodesOf(each)))) continue;
    const uses = (name && isNew?.(name) ? subtract(all, tree.withInner(each)) : []).filter(
      ({ tokens, body }) => tree.tokensOutside(tokens, body).some(({ text }) => text === name),
    );
    if (uses.length > 0) return uses.flatMap((use) => findReached(use, all));
  }
  return [];
}
