/** Which single tests a change can have altered, so that a proof need not run the others. */
import { findLanguage } from '@whoosh/ecosystems/languages';
import { nameForChoice } from '@whoosh/ecosystems/runners';
import { type Change, hasNewExpectations, type TestFile } from './change.ts';
import { subtract } from './changed-file.ts';
import { isNewOrChanged } from './match-tests.ts';
import { type TestCode } from './test-cases.ts';

/** A longer list of names does not fit into a command, so all tests run. */
export const CHOSEN_CHARACTERS_MAX = 20_000;

export interface Choice {
  readonly tests: readonly TestCode[];
  /** The names by which a runner chooses these tests. */
  readonly names: readonly string[];
}

/** The new and changed tests, and their neighbours when the code between them has changed. Undefined when any test can be affected. */
export function chooseNewTests(change: Change): Choice | undefined {
  return isContained(change, ['data', 'helper']) ? choose(change) : undefined;
}

/** The same choice among the tests of the base. A runner can load a new helper by itself, which then affects all of them. */
export function chooseOldTests(change: Change): Choice | undefined {
  return change.undo && isContained(change, ['data']) ? choose(change.undo) : undefined;
}

/**
 * Whether the edits can affect only the tests in the edited files. Changed commands, helpers and data can affect any test. So can changed code
 * between the tests, where one test file can use the helpers of another.
 *
 * @param mayBeAdded the roles of new files that concern only the changed tests
 */
function isContained({ edits, testFiles, changedCommands }: Change, mayBeAdded: readonly string[]): boolean {
  const isLocal = ({ path, role, before, rest }: TestFile): boolean => {
    if (role !== 'test' && role !== 'source') return before === undefined && mayBeAdded.includes(role);
    // The examples in documentation comments have no names.
    if (role === 'source' && hasNewExpectations(rest)) return false;
    return (
      findLanguage(path)?.hasIndependentTestFiles ||
      subtract(rest.before.tokens, rest.after.tokens).length === 0
    );
  };
  return (
    changedCommands.length === 0 &&
    edits.keys().every((path) => testFiles.some((file) => file.path === path && isLocal(file)))
  );
}

/** A file is reworked when its code outside of the tests has changed. All its tests are chosen then, so it must have some. */
function choose({ testFiles, pairs }: Change): Choice | undefined {
  const reworked = testFiles
    .filter(({ role, after }) => after !== undefined && (role === 'test' || role === 'source'))
    .filter(({ rest }) => rest.before.tokens.join() !== rest.after.tokens.join())
    .map(({ path }) => path);
  const tests = pairs.flatMap((pair) =>
    pair.after && (isNewOrChanged(pair) || reworked.includes(pair.after.path)) ? pair.after : [],
  );
  const found = tests.map(({ path, name }) => nameForChoice(path, name));
  const names = [...new Set(found.filter((name) => name !== undefined))];
  const isUsable =
    names.length > 0 &&
    names.join().length <= CHOSEN_CHARACTERS_MAX &&
    !found.includes(undefined) &&
    reworked.every((path) => tests.some((test) => test.path === path));
  return isUsable ? { tests, names } : undefined;
}
