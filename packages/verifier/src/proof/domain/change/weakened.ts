/** Reads from the files of a change which tests it removes, skips or loosens. That also covers tests that no check runs, and lost assertions. */
import { isTestName } from '@whoosh/ecosystems/languages';
import { type Change, type TestFile } from './change.ts';
import { baseName, linesOnlyIn, subtract } from './changed-file.ts';
import { findExclusions } from './exclusions.ts';
import { isExpectedOutput } from './file-roles.ts';
import { type TestCode } from './test-cases.ts';

/** A snapshot begins with the version of its format, such as `// Runner Snapshot v1`. */
const SNAPSHOT_HEADER = /^\/\/ \w+ Snapshot v/;
/** A change from `true` to `false` is no rename, even when the product makes the same change. */
const VALUE_WORD = /^(?:true|false|null|nil|none|undefined|not|ok|err|some)$/i;

export interface Weakening {
  readonly text: string;
  /** The tests that no longer run. */
  readonly stopped: readonly TestCode[];
  /** The old version of the test that demands less now. */
  readonly loosened?: TestCode;
  /** Whether the finding is only a suspicion, which a pass of the old test with the new code clears. */
  readonly isSuspected?: boolean;
  /** Whether further tests can have stopped, which the files do not show. */
  readonly isBroad?: boolean;
}

/**
 * Looks at deleted files, removed tests, changed tests, the rest of each test file, and last the commands. Each loss is named once: a deleted file
 * stands for its tests, and a changed test gets only its gravest finding.
 *
 * @param hasNames whether the reports of the runs show which tests no longer run
 */
export function findWeakened(change: Change, hasNames = false): Weakening[] {
  const { testFiles, pairs } = change;
  const compare = comparer(change);
  const removed = pairs.flatMap(({ before, after }) => (after === undefined && before ? [before] : []));
  const deleted = testFiles.filter((file) => isDeleted(file, change));
  const isInDeleted = ({ path }: TestCode) => deleted.some((file) => file.path === path);
  return [
    ...deleted.map(({ path, role }) => ({
      text: `The test ${role === 'data' ? 'data' : 'file'} ${path} was deleted.`,
      stopped: removed.filter((test) => test.path === path),
      isBroad: !removed.some((test) => test.path === path),
    })),
    ...removed
      .filter((test) => !isInDeleted(test))
      .map((test) => ({ text: `${subject(test)} was removed.`, stopped: [test] })),
    ...pairs.flatMap(({ before, after }) => (after === undefined ? [] : compare(before, after))),
    ...testFiles.flatMap((file) => compareFile(file, compare)),
    ...findExclusions(change, hasNames).map((text) => ({ text, stopped: [], isBroad: true })),
  ];
}

type Compare = (before: TestCode | undefined, after: TestCode) => Weakening[];

/** Compares what a file has beside its single tests. */
function compareFile(file: TestFile, compare: Compare): Weakening[] {
  const { path, role, after, rest, movedTo } = file;
  if (
    movedTo !== undefined &&
    role === 'test' &&
    isTestName(baseName(path)) &&
    !isTestName(baseName(movedTo))
  ) {
    const text = `The test file ${path} was renamed to ${movedTo}, which is no name of a test.`;
    return [{ text, stopped: [], isBroad: true }];
  }
  if (after === undefined) return [];
  if (role === 'data') return compareData(file);
  return compare(rest.before.tokens.length === 0 ? undefined : rest.before, rest.after);
}

function compareData({ path, before, after }: TestFile): Weakening[] {
  const lost = linesOnlyIn(before, after).filter((line) => !SNAPSHOT_HEADER.test(line));
  const fewer = lost.length - linesOnlyIn(after, before).length;
  if (fewer > 0)
    return [
      { text: `The test data ${path} has ${fewer} ${fewer === 1 ? 'line' : 'lines'} fewer.`, stopped: [] },
    ];
  return isExpectedOutput(path) && lost.length > 0
    ? [{ text: `The expected output in ${path} was changed.`, stopped: [], isSuspected: true }]
    : [];
}

/** A helper may go with its last use, and a file whose tests are elsewhere now is not lost. */
function isDeleted({ path, role, after, movedTo }: TestFile, { pairs }: Change): boolean {
  const hasSurvivor = pairs.some((pair) => pair.before?.path === path && pair.after !== undefined);
  return after === undefined && movedTo === undefined && !hasSurvivor && (role === 'test' || role === 'data');
}

function subject({ path, name }: TestCode): string {
  return name === '' ? `The test file ${path}` : `The test "${name}" in ${path}`;
}

/** The findings, from the gravest: a new focus, a new skip, fewer assertions, fewer rows, and changed expectations. */
function comparer(change: Change): Compare {
  const isLost = lostExpectations(change);
  return (before, after) => {
    const isReplaced = before !== undefined && before.name !== after.name;
    const beginning = isReplaced
      ? `${subject(before)} was replaced by "${after.name}", which`
      : subject(after);
    const found = (text: string, rest: Partial<Weakening> = {}) => [
      { text: `${beginning} ${text}.`, stopped: [], ...(before && { loosened: before }), ...rest },
    ];
    if (after.focuses > (before?.focuses ?? 0))
      return found('is marked with "only" or "focus", so other tests do not run', { isBroad: true });
    if (before === undefined) return [];
    if (after.skips > before.skips)
      return after.name === ''
        ? found('now skips tests', { isBroad: true })
        : found('is now skipped or expected to fail', { stopped: [before] });
    const lost = (kind: 'assertions' | 'rows') => subtract(before[kind], after[kind]).filter(isLost).length;
    const fewer = Math.min(lost('assertions'), countAssertions(before) - countAssertions(after));
    if (fewer > 0) return found(`has ${fewer} ${fewer === 1 ? 'assertion' : 'assertions'} fewer`);
    if (lost('rows') > 0 && after.rows.length < before.rows.length)
      return found('has fewer cases', { isBroad: true });
    return lost('assertions') + lost('rows') > 0
      ? found('has changed expectations', { isSuspected: true })
      : [];
  };
}

/**
 * An expectation is not lost when it has moved to another test, so the expectations of all files are compared together. Nor is it lost when it only
 * follows a rename. To see that, the words that the product loses are masked in the old expectations, and those that it gains in the new ones.
 */
function lostExpectations({ testFiles, pairs, product }: Change): (expectation: string) => boolean {
  const all = (side: 'before' | 'after') =>
    [
      ...pairs.map((pair) => pair[side]),
      ...testFiles.filter(({ movedTo }) => !movedTo).map(({ rest }) => rest[side]),
    ].flatMap((code) => [...(code?.assertions ?? []), ...(code?.rows ?? [])]);
  const words = (side: 'before' | 'after') =>
    new Set(product.flatMap((file) => file[side]?.match(/[A-Za-z_]\w*/g) ?? []));
  const [before, after] = [all('before'), all('after')];
  const [gone, added] = [subtract(before, after), subtract(after, before)];
  if (gone.length === 0) return () => false;
  const [oldWords, newWords] = [words('before'), words('after')];
  const masked = (expectation: string, renamed: ReadonlySet<string>) =>
    expectation
      .split('\0')
      .map((token) => (renamed.has(token) && !VALUE_WORD.test(token) ? '' : token))
      .join('\0');
  const [oldNames, newNames] = [oldWords.difference(newWords), newWords.difference(oldWords)];
  const renamed = new Set(added.map((expectation) => masked(expectation, newNames)));
  const lost = new Set(gone.filter((expectation) => !renamed.has(masked(expectation, oldNames))));
  return (expectation) => lost.has(expectation);
}

/** Leaves out the assertions that examine nothing, such as `assert True` and `expect(1).toBe(1)`. */
function countAssertions({ assertions }: TestCode): number {
  const constant =
    /^(?:\W|\d+|true|self|t|assert_?(?:true|eq|equals?)?|expect|require|ok|equal|to(?:Be|BeTruthy|Equal)?|eq)$/i;
  return assertions.filter((assertion) => !assertion.split('\0').every((token) => constant.test(token)))
    .length;
}
