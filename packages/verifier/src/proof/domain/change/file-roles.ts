/** What a file is for, by its path. A helper that is missed here makes its tests fail without the change, so the patterns are generous. */
import { baseName } from './changed-file.ts';

/** `helper` and `data` belong to tests. `runner` configures a test runner and nothing else. */
export type FileRole = 'test' | 'helper' | 'data' | 'runner' | 'build' | 'documentation' | 'source';

const TEST_FOLDER =
  /(?:^|\/)(?:(?:[\w.-]+[._-])?(?:[tT]ests?|specs)|spec|testing|testsuite|unittests?|e2e|cypress|__tests?__|src\/(?:it|[a-z]+Test))\//;
const HELPER_FOLDER =
  /(?:^|\/)(?:__(?:mocks|fixtures|snapshots|image_snapshots)__|(?:tap-)?snapshots|fixtures|mocks|step_definitions|[tT]est[_-]?(?:[dD]ata|[uU]til\w*|[hH]elpers?|[fF]ixtures|support|kit|cases|files|lib))\//;
const TEST_NAMES = [
  /[._-](?:tests?|spec|e2e|cy)(?:-d)?\.\w+$/,
  /^tests?(?:[_-].*)?\.\w+$/,
  /(?:\w(?:Tests?|Spec|TestCase)|[a-z\d]IT|^Test[A-Z]\w*)\.(?:java|kt|scala|groovy|cs|swift|php)$/,
  /^(?!(?:la|con|at|pro|fas|shor|grea)test\.)\w*[tT]ests?\.(?:c|cc|cpp|cxx|sh)$/,
  /\.(?:bats|t|feature)$/,
];
const HELPER_NAME =
  /^(?:conftest\.py|(?:jest|vitest)[.-]setup\.\w+|setup-?[tT]ests?\.\w+|mock_\w+\.go)$|(?:^|[._-])(?:[tT]est|spec)[_-]?(?:[uU]til|[hH]elper|[sS]etup|[sS]upport|[fF]ixture)|[._](?:mocks?|fixtures?)\.\w+$/;
const HELPER_IN_TESTS =
  /(?:^|\/)(?:(?!__tests?__)_\w+|\w*[hH]elpers?|\w*[uU]til(?:s|ities)?|support|common|setup|fixtures?|mocks?)(?:\/|\.\w+$)/;
const SNAPSHOT = /\.(?:snap|golden|ambr|approved\.\w+)$/;
const CODE =
  /(?:\.(?:[cm]?[jt]sx?|py|go|rs|java|kts?|scala|groovy|rb|c|cc|cpp|cxx|h|hpp|cs|swift|php|sh|bash|zsh|bats|t|pl|lua|exs?|dart|zig|feature)|^[^.]+)$/;
const RUNNER =
  /^(?:(?:jest|vitest|ava|karma|playwright|cypress)(?:[.-][\w.-]+)?\.(?:config|conf|workspace)\.\w+|\.mocharc(?:\.\w+)?|mocha\.opts|\.taprc|\.?pytest\.(?:ini|toml)|\.rspec|phpunit\.xml(?:\.dist)?|nextest\.toml|tsconfig\.(?:test|spec)\.json)$/;
const BUILD =
  /^(?:(?:GNUm|M|m)akefile(?:\.\w+)?|.*\.(?:mk|cmake|gradle|gradle\.kts|rake|csproj)|CMakeLists\.txt|meson\.build|BUILD(?:\.bazel)?|[jJ]ustfile|Taskfile\.ya?ml|Rakefile|pom\.xml|Cargo\.toml|package\.json|pyproject\.toml|setup\.cfg|tox\.ini|noxfile\.py|vite\.config\.\w+|mvnw|gradlew|maven\.config|\.npmrc)$/;
const DEPENDENCIES =
  /(?:^|\/)(?:package(?:-lock)?\.json|pnpm-lock\.yaml|[\w.-]*\.lock|go\.(?:mod|sum)|Cargo\.toml|pom\.xml|[\w.-]*\.(?:gradle|gradle\.kts|gemspec|csproj)|libs\.versions\.toml|Gemfile|Pipfile|pyproject\.toml|setup\.(?:py|cfg)|[\w-]*requirements[\w/-]*\.(?:txt|in)|composer\.json)$/;
const ABOUT =
  /^(?:README|CHANGE(?:S|LOG)|HISTORY|NEWS|LICEN[CS]E|COPYING|NOTICE|AUTHORS|CONTRIBUT(?:ING|ORS))(?:\.(?:md|rst|txt|adoc))?$/i;
const PROSE = /\.(?:mdx?|markdown|rst|adoc|rdoc|pod)$/i;
const IN_DOCUMENTATION =
  /(?:^|\/)(?:docs?|documentation|man)\/.*\.(?:txt|png|jpe?g|gif|svg|webp|pdf|[1-9])$/i;

export function roleOf(path: string): FileRole {
  const name = baseName(path);
  // In Maven and Gradle, `src/main` is the product, also in a package named `test`.
  const isProduct = /(?:^|\/)src\/main\//.test(path) && !/(?:^|\/)src\/(?:test|it)\//.test(path);
  const isInHelpers = !isProduct && HELPER_FOLDER.test(path);
  const isInTests = !isProduct && TEST_FOLDER.test(path) && !/^specs?\/[^/]*\.(?:md|ya?ml|json)$/.test(path);
  if (RUNNER.test(name) && !isInHelpers) return 'runner';
  if (BUILD.test(name) && !isInHelpers) return 'build';
  if (ABOUT.test(name) && !isInHelpers) return 'documentation';
  if (isProduct) return 'source';
  const isCode = CODE.test(name);
  if (SNAPSHOT.test(name) || ((isInTests || isInHelpers) && !isCode)) return 'data';
  if (isCode && HELPER_NAME.test(name)) return 'helper';
  if (isCode && isTestName(name)) return 'test';
  if (isInHelpers || (isInTests && HELPER_IN_TESTS.test(path))) return 'helper';
  if (isInTests) return 'test';
  return PROSE.test(name) || IN_DOCUMENTATION.test(path) ? 'documentation' : 'source';
}

export function isTestName(name: string): boolean {
  return name.endsWith('.go') ? name.endsWith('_test.go') : TEST_NAMES.some((pattern) => pattern.test(name));
}

export function isInTestFolder(path: string): boolean {
  return TEST_FOLDER.test(path);
}

export function listsDependencies(path: string): boolean {
  return DEPENDENCIES.test(path);
}

/** Test data that says what the result must be. */
export function isExpectedOutput(path: string): boolean {
  return SNAPSHOT.test(path) || /snapshot|golden|expect|baseline|\.(?:out|stdout|stderr|want)$/i.test(path);
}
