/** What a file is for, by its path. A helper that is missed here makes its tests fail without the change, so the patterns are generous. */
import { isBuildFile, isLockFile } from '@whoosh/ecosystems';
import { findLanguage, isTestName, matchesFiles } from '@whoosh/ecosystems/languages';
import { isRunnerSettingsFile, isRunnerSetupFile } from '@whoosh/ecosystems/runners';
import { baseName } from '@whoosh/stdx';
import { type ChangedFile } from './changed-file.ts';

/** `helper` and `data` belong to tests. `runner` configures a test runner and nothing else. */
export type FileRole = 'test' | 'helper' | 'data' | 'runner' | 'build' | 'documentation' | 'source';

export interface FileWithRole extends ChangedFile {
  readonly role: FileRole;
}

/** Examples: `tests/`, `Shop.Tests/` and `src/__tests__/`. */
const TEST_FOLDER =
  /(?:^|\/)(?:(?:[\w.-]+[._-])?(?:[tT]ests?|specs)|spec|testing|testsuite|unittests?|e2e|__tests?__)\//;
/** A file such as `spec/format.md` specifies the product, and is no test data. */
const SPECIFICATION = /^specs?\/[^/]*\.(?:md|ya?ml|json)$/;
/** Examples: `__mocks__/`, `fixtures/` and `internal/testutil/`. */
const HELPER_FOLDER =
  /(?:^|\/)(?:__(?:mocks|fixtures|snapshots|image_snapshots)__|snapshots|fixtures|mocks|step_definitions|[tT]est[_-]?(?:[dD]ata|[uU]til\w*|[hH]elpers?|[fF]ixtures|support|kit|cases|files|lib))\//;
/** Examples: `setupTests.*`, `spec_helper.*` and `cart.mock.*`. */
const HELPER_NAME =
  /^setup-?[tT]ests?\.\w+$|(?:^|[._-])(?:[tT]est|spec)[_-]?(?:[uU]til|[hH]elper|[sS]etup|[sS]upport|[fF]ixture)|[._](?:mocks?|fixtures?)\.\w+$/;
/** What the product reads only in tests. Examples: `.env.test`, `config/test.json` and `application-test.yml`. */
const TEST_SETTINGS =
  /(?:^|\/)(?:\.env\.test(?:ing|\.local)?|\.?test\.env|config\/(?:environments\/)?test\.(?:json5?|ya?ml|toml|rb|exs)|application-test\.\w+)$/;
/** These names mean a helper only in a folder of tests. Examples: `tests/common/` and `test/_server.*`. */
const HELPER_IN_TESTS =
  /(?:^|\/)(?:(?!__tests?__)_\w+|\w*[hH]elpers?|\w*[uU]til(?:s|ities)?|support|common|setup|fixtures?|mocks?)(?:\/|\.\w+$)/;
/** Examples: `cart.golden` and `cart.approved.txt`. */
const SNAPSHOT = /\.(?:snap|golden|approved\.\w+)$/;
/** Examples: `expected/cart.json` and `cart.stdout`. */
const EXPECTED_OUTPUT = /snapshot|golden|expect|baseline|\.(?:out|stdout|stderr|want)$/i;
/** These files are documentation even in a folder of tests. Examples: `README.md` and `LICENSE-MIT`. */
const ABOUT =
  /^(?:README|CHANGE(?:S|LOG)|HISTORY|NEWS|RELEASE.?NOTES|(?:(?:UN)?LICEN[CS]E|COPYING)(?-i:[-.][A-Z][A-Za-z\d-]*(?:\.\d)?)?|COPYRIGHT|NOTICE|AUTHORS|MAINTAINERS|(?-i:OWNERS|CREDITS|THANKS)|CONTRIBUT(?:ING|ORS))(?:\.(?:md|rst|txt|adoc))?$/i;
/** Examples: `guide.md`, `docs/cart.png` and `releasenotes/notes/fee.yaml`. */
const DOCUMENTATION =
  /\.(?:mdx?|markdown|rst|adoc|rdoc|pod)$|(?-i:(?:^|\/)LICENSES\/)|(?:(?:^|\/)(?:\.changes|changelog\.d|newsfragments|releasenotes\/notes|changelogs?\/(?:fragments|unreleased))\/|^changelogs?\/(?=[\d+]|[^.]*$))(?!.*\.(?:py|go|[cm]?[jt]s|sh)$)|(?:^|\/)(?:docs?|documentation|man)\/.*\.(?:txt|png|jpe?g|gif|svg|webp|pdf|[1-9])$/i;

/**
 * The first rule that applies decides. A well-known name comes first, except in a folder of helpers, which can hold a whole sample project.
 * Among tests and helpers, all that is no code is data. For code, the name of the file counts more than its folder.
 */
export function roleOf(path: string): FileRole {
  const name = baseName(path);
  const isProduct = matchesFiles('productFolders', path);
  const isInHelpers = !isProduct && (HELPER_FOLDER.test(path) || matchesFiles('helperFolders', path));
  if (!isInHelpers) {
    if (isRunnerSettingsFile(name)) return 'runner';
    if (isBuildFile(path)) return 'build';
    if (isLockFile(path)) return 'source';
    if (ABOUT.test(name)) return 'documentation';
  }
  if (TEST_SETTINGS.test(path) && !isInTestFolder(path)) return 'helper';
  if (isProduct) return 'source';
  const isInTests = isInTestFolder(path) && !SPECIFICATION.test(path);
  const isCode = findLanguage(name) !== undefined || !name.includes('.');
  if (isSnapshot(path) || ((isInTests || isInHelpers) && !isCode)) return 'data';
  if (isCode && (HELPER_NAME.test(name) || matchesFiles('helpers', name) || isRunnerSetupFile(name)))
    return 'helper';
  if (isCode && isTestName(name)) return 'test';
  if (isInHelpers || (isInTests && HELPER_IN_TESTS.test(path))) return 'helper';
  if (isInTests) return findLanguage(name)?.files?.isEnforced ? 'helper' : 'test';
  return DOCUMENTATION.test(path) ? 'documentation' : 'source';
}

export function isInTestFolder(path: string): boolean {
  return TEST_FOLDER.test(path) || matchesFiles('testFolders', path);
}

/** Whether a file of test data says what the result must be. */
export function isExpectedOutput(path: string): boolean {
  return isSnapshot(path) || EXPECTED_OUTPUT.test(path);
}

function isSnapshot(path: string): boolean {
  return SNAPSHOT.test(path) || matchesFiles('snapshots', path);
}
