/** A test command can name a part of its project, as `go test ./api/...` does. This finds the rest. */
import { runnerCommand, SOURCE_KINDS } from '@whoosh/ecosystems';
import { isTestName } from '@whoosh/ecosystems/languages';
import { baseName } from '@whoosh/stdx';
import { pathFilter } from '../repository/path-filter.ts';
import { type FoundProject } from '../facts/manifests/find-projects.ts';
import { foldersAbove, parentFolder } from '../repository/repository-folder.ts';
import { pathInRepository } from '../repository/paths.ts';
import { type ReachedCommand } from '../shell/reach.ts';

const PATTERNS_MAX = 50;
/** The path after such an option chooses no tests. */
const OTHER_PATH =
  /^-(?:I|-?(?:ignore|exclude|deselect|source|rootdir|require|cov|coverpkg|\w+IgnorePatterns))$/;

const TEST_FOLDER = /(?:^|\/)(?:tests?|specs?|__tests__)\//;
/** A team that leaves these tests out of a job has a reason, such as servers that they need. */
const HEAVY_TEST = /(?:^|[/_])(?:integration|e2e|system|acceptance|functional|browser)(?:_?tests?)?\//;

export interface UntestedParts {
  /** The changes that need the guessed checks. Undefined stands for all changes, and an empty list for none. */
  readonly paths: readonly string[] | undefined;
  /** The folders with nothing but tests that no check runs. */
  readonly unrun: readonly string[];
}

/** The commands that one check reaches. */
type Reached = readonly ReachedCommand[];

/**
 * Finds the folders that the guessed checks test, and those of the jobs do not. When the jobs leave out more than they test, any change can
 * break a test that they do not run.
 */
export function findUntestedParts(
  { folder, extension = '' }: FoundProject,
  ofJobs: readonly Reached[],
  guessed: readonly Reached[],
): UntestedParts {
  const kind = SOURCE_KINDS.find(({ ending }) => ending.test(extension));
  const sources = folder.paths.filter((path) => kind?.ending.test(path)).map((path) => folder.pathOf(path));
  // No runner collects a helper such as `tests_setup.py`.
  const tests = sources.filter((path) => isTestName(baseName(path)) && !baseName(path).startsWith('tests_'));
  // A compiler also judges the sources that have no tests.
  const chosenBy = (checks: readonly Reached[]): Set<string> =>
    new Set(checks.flatMap((reached) => chosenFiles(reached, tests, kind?.isCompiled ? sources : tests)));
  const tested = chosenBy(ofJobs);
  const rest = chosenBy(guessed).difference(tested);
  const entered = new Set([...tested].flatMap(foldersAbove));
  const patterns = new Set(
    [...rest].map((path) => {
      const top = foldersAbove(path).findLast((it) => !entered.has(it));
      return top === undefined ? `${parentFolder(path)}/*`.replace(/^\//, '') : `${top}/`;
    }),
  );
  const count = (files: ReadonlySet<string>): number => tests.filter((path) => files.has(path)).length;
  const isMost = count(new Set([...rest].filter((path) => !HEAVY_TEST.test(path)))) > count(tested);
  if (isMost || patterns.size > PATTERNS_MAX) return { paths: undefined, unrun: [] };
  const { paths = [], unrun = [] } = Object.groupBy(patterns, (it) =>
    TEST_FOLDER.test(it) ? 'unrun' : 'paths',
  );
  return { paths, unrun };
}

/** A script passes its arguments on to its runner. A runner that gets no path of a test takes all files. */
function chosenFiles(
  reached: Reached,
  tests: readonly string[],
  files: readonly string[],
): readonly string[] {
  const runners = reached.filter(({ bare }) => runnerCommand(bare) !== undefined);
  const passed = reached.slice(0, 1).filter(({ isFollowed }) => isFollowed);
  if (runners.length === 0) return files;
  return runners.flatMap((runner) => {
    const filters = [runner, ...passed].flatMap(namedPatterns).map((pattern) => pathFilter([pattern]));
    return filters.some((includes) => tests.some(includes))
      ? files.filter((path) => filters.some((includes) => includes(path)))
      : files;
  });
}

/** Reads `tests/*.py`, `./api/...`, `test_a.py::test_b` and the module `shop.tests`. */
function namedPatterns({ bare, folder }: ReachedCommand): string[] {
  // The first word `test` after the program is its command, unless the program is a runner by itself.
  const [program = '', ...words] = bare.split(' ');
  const values = runnerCommand(program) === undefined ? words.slice(words.indexOf('test') + 1) : words;
  return values
    .filter((word, index) => word !== '' && !OTHER_PATH.test(values[index - 1] ?? ''))
    .flatMap((word) =>
      /^\w+(?:\.\w+)+$/.test(word)
        ? [word, ...['', '.*'].map((end) => word.replaceAll('.', '/') + end)]
        : word,
    )
    .flatMap((word) => {
      const plain = word.replace(/\/\.\.\.$|::.*/, '').replaceAll('*', '\0');
      return pathInRepository(folder, plain)?.replaceAll('\0', '*') ?? [];
    });
}
