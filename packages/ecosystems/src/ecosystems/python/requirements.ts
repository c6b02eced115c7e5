/** Where a Python project lists what its tests need. */
import { keysAt, textsAt, valueAt } from '../common/parsed-data.ts';
import { type Folder } from '../common/project.ts';
import { quote } from '../common/shell.ts';

type FileList = readonly [file: string, entries: readonly string[]];

export const REQUIREMENTS =
  /^((tests?|testing)\/((unit|integration)\/)?)?([\w-]*requirements[\w.-]*|requirements\/[\w.-]+)\.(txt|in)$/;
const IN_TEST_FOLDER = /^(tests?|testing)\//;
const PACKAGES_MAX = 50;
/** A name, with extras, versions and markers. An option, a path and an address do not match. */
const PACKAGE = /^[A-Za-z][\w.-]*(\[[\w, -]+\])? *([<>=!~][\w<>=!~.,* ]+)?(;[\w<>=!~.'" ]+)?$/;
/** These versions cannot start with Python 3.10 or later, so such a pin is in a file that nobody uses. */
const OLD_PYTEST = /^pytest(?![\w-]).*(?:[=~<]= *[2-5]\b|< *[3-6](?:\.0)*$).*/;
const PLAIN_NAME = /^\w[\w./-]*$/;
/** The first pattern that matches any name decides. */
const PURPOSES = [
  /(^|[-_./])(py|unit)?test(s|ing)?($|\.(txt|in)$|[-_]requirements)/i,
  /(^|[-_./])dev(el|elop|elopment)?($|\.(txt|in)$|[-_]requirements)/i,
  /(^|[-_./])(ci|local)($|\.(txt|in)$|[-_]requirements)|^test(s|ing)?[-_](core|base|unit|min\w*|deps)$/i,
];

/** Chooses among extras, dependency groups or requirements files: those for tests, or else those for development. */
export function selectTestGroups(names: readonly string[]): string[] {
  const plain = names.filter((name) => PLAIN_NAME.test(name));
  const chosen = PURPOSES.map((purpose) => plain.filter((name) => purpose.test(name)));
  return chosen.find((it) => it.length > 0) ?? [];
}

/** @param defined the extras of the package */
export function testExtras(folder: Folder, defined: readonly string[]): string[] {
  const named = [...toxList(folder, 'extras'), ...hatchList(folder, 'features')];
  const names = named.flatMap((it) => it.split(/\s*,\s*/));
  return chooseNamed(defined, names);
}

export function projectExtras(folder: Folder): string[] {
  return testExtras(folder, keysAt(folder.toml('pyproject.toml'), 'project', 'optional-dependencies'));
}

export function testGroups(folder: Folder): string[] {
  const defined = keysAt(folder.toml('pyproject.toml'), 'dependency-groups');
  return chooseNamed(defined, toxList(folder, 'dependency_groups'));
}

function chooseNamed(defined: readonly string[], named: readonly string[]): string[] {
  const known = named.filter((name) => defined.includes(name) && PLAIN_NAME.test(name));
  return [...new Set([...selectTestGroups(defined), ...known])];
}

/** A file with the ending `.in` counts only when nobody has compiled it. */
export function requirementsFiles(folder: Folder): string[] {
  return folder.paths.filter(
    (path) => REQUIREMENTS.test(path) && !(path.endsWith('.in') && folder.has(path.replace(/in$/, 'txt'))),
  );
}

/** The requirements files beside the tests, and those that tox installs. */
export function filesOfTests(folder: Folder): string[] {
  const beside = requirementsFiles(folder).filter((path) => IN_TEST_FOLDER.test(path));
  const general = beside.filter((path) => /\/requirements(\/base)?\.(txt|in)$/.test(path));
  const ofTox = toxList(folder, 'deps').flatMap(
    (line) =>
      /^(?:-r|--requirement[ =]) *(?:\{tox_?(?:inidir|root)\}\/|\.\/)?(\w[\w./-]*)$/.exec(line)?.[1] ?? [],
  );
  return [...new Set([...general, ...selectTestGroups(beside), ...ofTox.filter((path) => folder.has(path))])];
}

/**
 * Installs requirements files, the runner, and the packages in the settings of tox, Hatch, PDM and setuptools. Entries that hold only for some
 * environments are left out.
 */
export function installForTests(
  folder: Folder,
  install: string,
  files: readonly string[],
  runner: readonly string[],
): { steps: string[]; packages: string[]; stepFiles: Record<string, string> } {
  const found = findTestPackages(folder);
  const packages = [...new Set(found.map(({ name }) => name))].slice(0, PACKAGES_MAX).concat(runner);
  const steps = installSteps(install, files, packages);
  const sources = [...new Set(found.map(({ file }) => folder.pathOf(file)))].join(', ');
  return { steps, packages, stepFiles: sources === '' ? {} : { [steps.at(-1) ?? '']: sources } };
}

function findTestPackages(folder: Folder): { name: string; file: string }[] {
  const pdm = valueAt(folder.toml('pyproject.toml'), 'tool', 'pdm', 'dev-dependencies');
  const inCode = /\btests_require\s*=\s*[[(]((?:\s*(?:"[^"]*"|'[^']*'|#.*\n),?)*)/.exec(
    folder.text('setup.py'),
  )?.[1];
  const hatchFile = valueAt(folder.toml('hatch.toml'), 'envs') ? 'hatch.toml' : 'pyproject.toml';
  const lists: FileList[] = [
    ...toxLists(folder, 'deps'),
    [hatchFile, ['dependencies', 'extra-dependencies'].flatMap((key) => hatchList(folder, key))],
    ['pyproject.toml', selectTestGroups(keysAt(pdm)).flatMap((group) => textsAt(pdm, group))],
    ['setup.cfg', iniList(folder.text('setup.cfg'), 'options', 'tests_require')],
    ['setup.py', [...(inCode ?? '').matchAll(/#.*|(["'])(.*?)\1/g)].flatMap((match) => match[2] ?? [])],
  ];
  return lists.flatMap(([file, names]) =>
    names
      .filter((it) => PACKAGE.test(it))
      .map((name) => ({ name: name.replace(OLD_PYTEST, 'pytest'), file })),
  );
}

/** Each file has its own command, because hashes in one file would be demanded of all. */
export function installSteps(
  install: string,
  files: readonly string[],
  packages: readonly string[],
): string[] {
  return [
    ...files.map((file) => `${install} -r ${quote(file)}`),
    ...(packages.length === 0 ? [] : [`${install} ${[...new Set(packages)].map(quote).join(' ')}`]),
  ];
}

export function toxList(folder: Folder, key: string): string[] {
  return toxLists(folder, key).flatMap(([, entries]) => entries);
}

function toxLists(folder: Folder, key: string): FileList[] {
  return [
    ['tox.ini', iniList(folder.text('tox.ini'), 'testenv', key)],
    ['tox.toml', textsAt(folder.toml('tox.toml'), 'env_run_base', key)],
    ['pyproject.toml', textsAt(folder.toml('pyproject.toml'), 'tool', 'tox', 'env_run_base', key)],
  ];
}

function hatchList(folder: Folder, key: string): string[] {
  const all =
    valueAt(folder.toml('hatch.toml'), 'envs') ??
    valueAt(folder.toml('pyproject.toml'), 'tool', 'hatch', 'envs');
  const names = selectTestGroups(keysAt(all));
  return (names.length > 0 ? names : ['default']).flatMap((name) => textsAt(all, name, key));
}

/** The lines of one value in an INI file. */
export function iniList(text: string, section: string, key: string): string[] {
  const body = text.split(/^(?=\[)/m).find((it) => it.startsWith(`[${section}]`)) ?? '';
  const value = new RegExp(`^${key} *=(.*(?:\\n(?:[ \\t#].*)?)*)`, 'm').exec(body)?.[1] ?? '';
  return value
    .replaceAll(/\\\n\s*/g, '')
    .split('\n')
    .map((line) => line.replace(/(^|\s)#.*/, '').trim())
    .filter((line) => line !== '');
}
