/** Which single tests a change can have altered, so that a proof need not run the others. */
import { SCRIPT_FILE } from '@whoosh/ecosystems/languages';
import { type Change, hasNewExpectations, type TestFile } from './change.ts';
import { stemOf, subtract } from './changed-file.ts';
import { isNewOrChanged } from './match-tests.ts';
import { type TestCode } from './test-cases.ts';

/** More do not fit into a command, so all tests run. */
export const CHOSEN_CHARACTERS_MAX = 20_000;

/** The languages whose usual runners choose tests by name. */
const CHOOSABLE = /\.(?:[cm]?[jt]sx?|py|go|rs|java|kt)$/;
const BY_CLASS = /\.(?:java|kt)$/;

export interface Choice {
  readonly tests: readonly TestCode[];
  /** For the runner. */
  readonly names: readonly string[];
}

/** The new and changed tests, and their neighbours when the code between them has changed. Undefined when any test can be affected. */
export function chooseNewTests(change: Change): Choice | undefined {
  return isContained(change, ['data', 'helper']) ? choose(change) : undefined;
}

/** The same for the tests of the base. A new helper can change what they do, as a `conftest.py` does. */
export function chooseOldTests(change: Change): Choice | undefined {
  return change.undo && isContained(change, ['data']) ? choose(change.undo) : undefined;
}

/** @param mayBeAdded the roles of new files that concern only the changed tests */
function isContained({ edits, testFiles, changedCommands }: Change, mayBeAdded: readonly string[]): boolean {
  const isLocal = ({ path, role, before, rest }: TestFile): boolean => {
    if (role !== 'test' && role !== 'source') return before === undefined && mayBeAdded.includes(role);
    // The examples in the documentation of Rust have no names.
    if (role === 'source' && hasNewExpectations(rest)) return false;
    // In other languages, one test file can use the helpers of another.
    return SCRIPT_FILE.test(path) || subtract(rest.before.tokens, rest.after.tokens).length === 0;
  };
  return (
    changedCommands.length === 0 &&
    edits.keys().every((path) => testFiles.some((file) => file.path === path && isLocal(file)))
  );
}

function choose({ testFiles, pairs }: Change): Choice | undefined {
  const reworked = testFiles
    .filter(({ role, after }) => after !== undefined && (role === 'test' || role === 'source'))
    .filter(({ rest }) => rest.before.tokens.join() !== rest.after.tokens.join())
    .map(({ path }) => path);
  const tests = pairs.flatMap((pair) =>
    pair.after && (isNewOrChanged(pair) || reworked.includes(pair.after.path)) ? pair.after : [],
  );
  const names = [
    ...new Set(tests.map(({ path, name }) => (BY_CLASS.test(path) ? `${stemOf(path)} › ${name}` : name))),
  ];
  const isUsable =
    names.length > 0 &&
    names.join().length <= CHOSEN_CHARACTERS_MAX &&
    tests.every(({ path }) => CHOOSABLE.test(path)) &&
    reworked.every((path) => tests.some((test) => test.path === path));
  return isUsable ? { tests, names } : undefined;
}
