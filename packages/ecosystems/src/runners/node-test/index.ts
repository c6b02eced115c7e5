import { SCRIPT_FILE } from '../../languages/index.ts';
import { readTap } from '../formats/tap.ts';
import { type Runner } from '../runner.ts';
import { readNodeSpec } from './output.ts';
import { EARLY_EXIT_MARK, preloadNodeTest } from './preload.ts';

/** node:test counts each file without tests as one passed test, also a helper such as `test/helpers.js`. */
const HELPER_FILE = /(?:^|\/)tests?\/(?!\S*(?:test|spec)[^/]*$)\S+$/;

export const nodeTest: Runner = {
  name: 'node-test',
  // Example: `node --import tsx --test`.
  command: /node .*--test/,
  settings: { detection: /\bNODE_TEST_CONTEXT\b/ },
  preload: preloadNodeTest,
  choice: { by: 'name', files: SCRIPT_FILE },
  readers: [readTap, readNodeSpec],
  hasExitedEarly({ lines, reports }) {
    // node:test names a file as passed when none of its tests has reported.
    const exits = lines.filter((line) => line.includes(EARLY_EXIT_MARK));
    return reports.some(({ names }) =>
      names?.some((name) => SCRIPT_FILE.test(name) && exits.some((exit) => exit.endsWith(name))),
    );
  },
  countNonTests({ names = [], failures }) {
    const hasSingleTests = failures.some(({ name }) => !HELPER_FILE.test(name));
    return hasSingleTests
      ? names.filter((name) => SCRIPT_FILE.test(name) && HELPER_FILE.test(name)).length
      : 0;
  },
  messages: {
    timeout: /testTimeoutFailure/,
    failedFixture: /hookFailed/,
    // Examples: `✔ retries after ECONNREFUSED (2ms)` and `ok 1 - retries`.
    testTitle: /^\s*(?:[✔✖▶] |(?:not )?ok \d|# Subtest: )/,
    // Example: `ok 1 - adds # SKIP`, but not the count `# skip 0`.
    skippedTest: /# SKIP\b(?! +0)/i,
  },
};
