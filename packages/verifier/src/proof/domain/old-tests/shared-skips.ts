/** A mark outside of single tests, such as that of a suite or in a helper, weakens only the old tests that it reaches. */
import { TEST_WORDS } from '@whoosh/ecosystems/languages';
import { type Change } from '../change/change.ts';
import { mentions, subtract } from '../change/changed-file.ts';
import { findTests, type Forms } from '../change/test-cases.ts';
import { parse } from '../syntax/parse.ts';
import {
  flatten,
  has,
  nameOf,
  ownNodesOf,
  print,
  type Statement,
  tokensOutside,
  withInner,
} from '../syntax/tree.ts';

/** With more new marks in a file, they count as reaching all of its tests. */
const MARKS_MAX = 50;

/** @param kept the old tests that are now in this file */
export function skipsOldTests({ testFiles }: Change, path: string, kept: readonly Forms[]): boolean {
  const file = parse(path, testFiles.find((each) => each.path === path)?.after);
  const origins = testFiles.filter((each) => kept.some(({ before }) => before.path === each.path));
  const keyOf = (statement: Statement) => flatten(ownNodesOf(statement)).join();
  const old = origins.flatMap((each) => findMarked(parse(each.path, each.before)));
  const gained = new Set(subtract(findMarked(file), old, keyOf).map(keyOf));
  const marked = findMarked(file).filter((each) => gained.has(keyOf(each)));
  const isKept = ({ tokens }: Statement) => kept.some(({ after }) => after.line === tokens[0]?.line);
  // Other files can use an old definition too.
  const isNew = (name: string) => !origins.some(({ before = '' }) => mentions(before, name));
  const all = withInner(file);
  return marked.length > MARKS_MAX || marked.some((each) => findReached(each, all, isNew).some(isKept));
}

function findMarked(statement: Statement): Statement[] {
  if (findTests(statement)[0] === statement) return [];
  return [...(has(statement, 'skip') ? [statement] : []), ...statement.body.flatMap(findMarked)];
}

/** Returns the tests of the nearest statement around it that has some. A new definition on the way there stands for the places that use it. */
function findReached(
  inner: Statement,
  all: readonly Statement[],
  isNew?: (name: string) => boolean,
): Statement[] {
  for (const each of all.filter(({ start, end }) => start <= inner.start && inner.end <= end).toReversed()) {
    const [tests, name] = [findTests(each), nameOf(each)];
    if (tests.length > 0) return tests;
    if (TEST_WORDS.skipsAtOnce.test(print(ownNodesOf(each)))) continue;
    const uses = (name && isNew?.(name) ? subtract(all, withInner(each)) : []).filter(({ tokens, body }) =>
      tokensOutside(tokens, body).some(({ text }) => text === name),
    );
    if (uses.length > 0) return uses.flatMap((use) => findReached(use, all));
  }
  return [];
}
