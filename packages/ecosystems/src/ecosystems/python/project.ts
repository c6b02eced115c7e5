import semver from 'semver';
import { textAt, textsAt } from '../common/parsed-data.ts';
import { type Folder, type LintRules, type Project } from '../common/project.ts';
import { quote } from '../common/shell.ts';
import { type Program, type ToolNeed, versionInRange } from '../common/tool-needs.ts';

/** Debian's Python cannot create a virtual environment without the package that has `ensurepip`. */
export const PYTHON: Program = {
  name: 'python',
  version: "python3 -c 'import ensurepip, sys; print(sys.version)'",
  lineLength: 2,
  aliases: ['python3'],
  preferred: ['3.12', '3.13', '3.11', '3.14', '3.10', '3.9', '3.8'],
  versionFiles: ['.python-version'],
};

export const PYTHON_FILES = /^(Pipfile|pyproject\.toml|setup\.(py|cfg)|(tox|pytest)\.ini|(tox|hatch)\.toml)$/;
export const VENV_PYTHON = '.venv/bin/python';
export const PIP = `${VENV_PYTHON} -m pip install`;
/** Python before 3.13 does not hide the folder from git. */
export const CREATE_VENV = "python3 -m venv .venv && echo '*' > .venv/.gitignore";

const TEST_FILES_NAMED_MAX = 30;
/** These linters would read all packages in `.venv`, which CI does not have. An option against that would replace the repository's own setting. */
const ENTERS_VENV = new Set(['flake8', 'pycodestyle', 'pyflakes']);
const TRACKED_CODE = "$(git ls-files '*.py' | cut -d/ -f1 | sort -u)";

/**
 * What uv, Poetry and pip have in common: the virtual environment `.venv`, and the test runner.
 *
 * @param newest the newest release line of Python to use, if the project accepts it
 */
export function pythonProject(
  folder: Folder,
  newest?: string,
): Pick<Project, 'checks' | 'extension' | 'path' | 'ownSetup'> & {
  readonly interpreter: ToolNeed;
  /** The packages that the guessed check needs. */
  readonly runner: readonly string[];
} {
  const settings = folder.paths
    .filter((path) => PYTHON_FILES.test(path) || /requirements.*\.txt$/.test(path))
    .map((path) => folder.text(path))
    .join('\n');
  const common = {
    extension: '.py',
    interpreter: pythonVersion(folder, newest),
    path: ['.venv/bin'],
    ownSetup: /\b(pip3?|pipenv|poetry|pdm|uv) +(install|sync)\b|\b(venv|virtualenv)\b|requirements\S*\.txt/,
  };
  const python = pythonCommand(folder);
  if (folder.has('manage.py') && !/pytest/.test(settings)) {
    const checks = [{ name: 'manage.py test', run: `${python} manage.py test --verbosity 2` }];
    const hasTests = folder.paths.some((path) => /\btest[^/]*\.py$/.test(path));
    return { ...common, runner: [], checks: hasTests ? checks : [] };
  }
  const files = testFiles(folder, settings);
  if (files === undefined) return { ...common, runner: [], checks: [] };
  // pytest also runs the tests of unittest, whereas unittest passes silently over those of pytest.
  const report = '.venv/pytest.xml';
  const run = `${python} -m pytest --maxfail=0 --continue-on-collection-errors --junitxml=${report}`;
  return {
    ...common,
    runner: /^[^#\n]*--cov\b/m.test(settings) ? ['pytest', 'pytest-cov'] : ['pytest'],
    checks: [{ name: 'pytest', run: [run, ...files].join(' '), reports: [report] }],
  };
}

/** @param listed the entries, or the files of entries, that the guessed install follows besides these extras and dependency groups */
export function pythonLintLine(
  folder: Folder,
  lint: LintRules,
  listed: readonly string[],
  extras: readonly string[] = [],
  groups: readonly string[] = [],
): NonNullable<Project['lintLine']> {
  const pyproject = folder.toml('pyproject.toml');
  const ofExtras = extras.flatMap((name) => textsAt(pyproject, 'project', 'optional-dependencies', name));
  const ofGroups = groups.flatMap((name) => textsAt(pyproject, 'dependency-groups', name));
  const entries = [...listed, ...ofExtras, ...ofGroups].join('\n').toLowerCase();
  const names = new Set(entries.match(/^[\w.-]+/gm));
  return (command, isInstalled) => {
    const bare = lint.withoutLauncher(command);
    const [program = '', ...words] = bare.split(' ');
    // pre-commit downloads its hooks from other hosts than the registry.
    if (!isInstalled || !names.has(program) || !lint.startsLinter(bare) || program.startsWith('pre'))
      return undefined;
    const rest = words.filter((word) => !/^\.\/?$/.test(word));
    const readsAll = rest.length < words.length || rest.every((word) => word.startsWith('-'));
    const line = readsAll && ENTERS_VENV.has(program) ? [program, ...rest, TRACKED_CODE].join(' ') : bare;
    return folder.name === '' ? line : `PATH="$PWD/.venv/bin:$PATH" ${line}`;
  };
}

function pythonCommand({ name, paths }: Folder): string {
  const hasSrcLayout =
    paths.some((path) => /^src\/\w+\/__init__\.py$/.test(path)) &&
    !paths.some((path) => /^src\/\w+\.py$/.test(path));
  return [
    // With several projects, PATH begins with the environment of the first.
    ...(name === '' ? [] : ['PATH="$PWD/.venv/bin:$PATH"']),
    // After a failed install, the tests would import the machine's copy of the package.
    ...(hasSrcLayout ? ['PYTHONPATH="$PWD/src${PYTHONPATH:+:$PYTHONPATH}"'] : []),
    'python3',
  ].join(' ');
}

/** Returns the arguments that pytest needs to find the tests, or undefined when there are none. */
function testFiles(folder: Folder, settings: string): string[] | undefined {
  const hasUsual = folder.paths.some((path) => /(^|\/)(test_[^/]*|[^/]*_test)\.py$/.test(path));
  if (hasUsual || /^\s*(testpaths|python_files)\s*=/m.test(settings)) return [];
  const others = folder.paths.filter((path) =>
    /^(\w+\/)?tests?\.py$|^tests?\/(?!conftest|_)\w+\.py$/.test(path),
  );
  return others.length === 0 ? undefined : others.slice(0, TEST_FILES_NAMED_MAX).map(quote);
}

function pythonVersion(folder: Folder, newest: string | undefined): ToolNeed {
  const pyproject = folder.toml('pyproject.toml');
  const declared =
    textAt(pyproject, 'project', 'requires-python') ??
    textAt(pyproject, 'tool', 'poetry', 'dependencies', 'python');
  const file = declared === undefined ? (folder.find('setup.cfg') ?? 'setup.py') : 'pyproject.toml';
  const range = declared ?? /python_requires\s*=\s*['"]?([^'"\n]+)/.exec(folder.text(file))?.[1];
  const accepted = npmRange(range ?? '');
  const limited = `${accepted} <=${newest}`;
  const canLimit = semver.validRange(limited) !== null && semver.minVersion(limited) !== null;
  return canLimit
    ? versionInRange(PYTHON, limited, folder.pathOf('poetry.lock'))
    : versionInRange(PYTHON, accepted, folder.pathOf(file));
}

/** Translates version specifiers of Python, without those that exclude single versions. */
function npmRange(specifiers: string): string {
  return specifiers
    .replaceAll(/!= *[\d.*]+/g, '')
    .replaceAll(/~= *(\d+\.\d+\.\d+)/g, '~$1')
    .replaceAll(/~= */g, '^')
    .replaceAll(/>(?!=)/g, '>=')
    .replaceAll(/===?|,/g, ' ');
}
