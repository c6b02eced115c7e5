/** Pairs the tests before a change with those after it, also across renames and moves. */
import { subtract } from './changed-file.ts';
import { tokensOf } from './code-lines.ts';
import { type TestCode } from './test-cases.ts';

/** The share of common tokens from which a test with another name is the same test. */
const SIMILARITY_MIN = 0.8;
const COMPARISONS_MAX = 40_000;

export interface TestPair {
  /** A new test has no old version. */
  readonly before: TestCode | undefined;
  /** A removed test has no new version. */
  readonly after: TestCode | undefined;
}

/**
 * Pairs the tests in passes, from the surest sign to the weakest: unchanged, moved, edited, renamed, and both moved and edited. The last pass takes
 * similar bodies. That pass compares each test with each, so it is left out when too many remain. A test without a partner is removed or new.
 */
export function matchTests(before: readonly TestCode[], after: readonly TestCode[]): TestPair[] {
  const pairs: TestPair[] = [];
  const [old, added] = [new Set(before), new Set(after)];
  const pair = (one: TestCode, other: TestCode | undefined): void => {
    if (other === undefined) return;
    pairs.push({ before: one, after: other });
    old.delete(one);
    added.delete(other);
  };
  const keys: ((test: TestCode) => string)[] = [
    (test) => `${test.path}\0${test.tokens.join('\0')}`,
    (test) => test.tokens.join('\0'),
    ({ path, name }) => `${path}\0${name}`,
    (test) => bodyOf(test).join('\0'),
    ({ name }) => name,
  ];
  for (const key of keys) {
    const candidates = Map.groupBy(added, key);
    for (const test of old) pair(test, candidates.get(key(test))?.shift());
  }
  if (old.size * added.size <= COMPARISONS_MAX)
    for (const test of old)
      pair(
        test,
        [...added].find((other) => isSimilar(bodyOf(test), bodyOf(other))),
      );
  return [
    ...pairs,
    ...[...old].map((test) => ({ before: test, after: undefined })),
    ...[...added].map((test) => ({ before: undefined, after: test })),
  ];
}

/** Whether the test is new, or differs in more than its name and file. */
export function isNewOrChanged({ before, after }: TestPair): boolean {
  return after !== undefined && (before === undefined || bodyOf(before).join() !== bodyOf(after).join());
}

/** Whether two lists have most of their items in common, in any order. */
export function isSimilar(one: readonly string[], other: readonly string[]): boolean {
  const common = one.length - subtract(one, other).length;
  return 2 * common >= SIMILARITY_MIN * (one.length + other.length);
}

function bodyOf({ name, tokens }: TestCode): string[] {
  // A title is one token, or several when it is in backticks.
  const title = tokens.find((token) => token === name || token === `"${name}"`);
  return subtract(tokens, title === undefined ? tokensOf(name) : [title]);
}
