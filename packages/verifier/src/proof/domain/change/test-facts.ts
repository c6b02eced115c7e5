/** What the tests of a change do, as far as their files tell. */
import { findLanguage, TEST_WORDS } from '@whoosh/ecosystems/languages';
import { parse } from '../syntax/parse.ts';
import { marksWithin } from '../syntax/tree.ts';
import { type Change, hasNewExpectations, type TestFile } from './change.ts';
import { isEdited } from './match-tests.ts';
import { type TestCode } from './test-cases.ts';

/** Examples: `checkTotal` and `mustParse`. */
const ASSERTING_HELPER = /^(?:assert|expect|check|verify|ensure|must)/i;

export function touchesTests({ edits, changedCommands }: Change): boolean {
  return edits.size > 0 || changedCommands.length > 0;
}

/** Whether the edit of this file can reach the tests of other files. A runner can load a new helper by itself. */
export function affectsOthers({ role, before, after, rest }: TestFile): boolean {
  if (role !== 'test') return role === 'helper';
  return isEdited(rest) && TEST_WORDS.setsUp.test(after ?? before ?? '');
}

/** Whether the tests of the base can do something else than before. New tests beside them change nothing. */
export function altersTests({ undo, testFiles, pairs }: Change): boolean {
  const isAddition = (path: string): boolean => {
    const file = testFiles.find((each) => each.path === path);
    if (file === undefined || affectsOthers(file)) return false;
    const { role, before, after, shared, hasTests, rest } = file;
    // A test file without tests can have hooks for the others.
    if (before === undefined)
      return role !== 'test' || shared === 'same' || hasTests || rest.after.assertions.length > 0;
    const hasSameRest = after !== undefined && shared === 'same';
    return (role === 'test' || role === 'source') && hasSameRest;
  };
  return (
    pairs.some((pair) => pair.before && isEdited(pair)) ||
    [...(undo?.edits.keys() ?? [])].some((path) => !isAddition(path))
  );
}

/** Whether a new or changed test can fail for more than an error. Without single tests, a file can fail in ways that no pattern knows. */
export function assertsSomething({ tests, testFiles }: Change): boolean {
  const changedFiles = testFiles.filter(({ hasNewContent }) => hasNewContent);
  const hasHelper = ({ name, tokens, helpers }: TestCode) =>
    tokens.some((token) => token !== name && (helpers.has(token) || ASSERTING_HELPER.test(token)));
  const asserts = (test: TestCode) =>
    test.skips === 0 && (test.items.length + test.values.length > 0 || hasHelper(test));
  return (
    tests.length === 0 ||
    tests.some(asserts) ||
    changedFiles.some(({ role, rest }) => role === 'data' || hasNewExpectations(rest))
  );
}

/** The files with edited tests that no grammar has read completely: because of their language, their syntax or their size, or as doctests. */
export function findUnparsed({ testFiles, product, edits }: Change): string[] {
  // A grammar often rejects a few tokens of newer syntax, and still reads the statement around them. At the end of a line, it can join two.
  const hasGap = (path: string, text: string) =>
    marksWithin(parse(path, text), 'unparsed').some(
      ({ start, end }) => start === 0 || /[\r\n]/.test(text.slice(start, end + 1)),
    );
  const tests = testFiles.filter(({ path, role, isOpaque, before, after }) => {
    if (role === 'data' || before === undefined || after === undefined) return false;
    if (role === 'helper' && !findLanguage(path)) return false;
    return isOpaque || hasGap(path, before) || hasGap(path, after);
  });
  const examples = product.filter(
    ({ path }) => edits.has(path) && findLanguage(path)?.docExamples?.runByDefault === false,
  );
  return [...tests, ...examples].map(({ path }) => path);
}
