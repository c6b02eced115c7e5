import { keysAt, valueAt } from '../common/parsed-data.ts';
import { type Folder } from '../common/project.ts';
import { withoutLogins } from '../common/settings.ts';
import { quote } from '../common/shell.ts';
import { type Ecosystem, type Recogniser } from '../ecosystem.ts';
import { CREATE_VENV, PIP, PYTHON_FILES, pythonLintLine, pythonProject } from '../python/project.ts';
import { python } from '../python/python.ts';
import {
  filesOfTests,
  selectTestGroups,
  installForTests,
  installSteps,
  REQUIREMENTS,
  requirementsFiles,
  testExtras,
  testGroups,
} from '../python/requirements.ts';

const SETTINGS = ['.config/pip/pip.conf', '.pip/pip.conf'];

const pipRecogniser: Recogniser = {
  marker: /^(pyproject\.toml|setup\.py|requirements.*\.txt)$/,
  reads: new RegExp(`${PYTHON_FILES.source}|${REQUIREMENTS.source}`),
  recognise(folder, lint) {
    const pyproject = folder.toml('pyproject.toml');
    const isProject = valueAt(pyproject, 'project') !== undefined;
    const isPackage = isProject || folder.has('setup.py') || valueAt(pyproject, 'build-system') !== undefined;
    const all = folder.paths.filter((path) => REQUIREMENTS.test(path));
    const main = folder.find('requirements.txt', 'requirements/base.txt');
    const ofProject = requirementsFiles(folder).filter((path) => /^(requirements\/)?[^/]+$/.test(path));
    const files = [...new Set([main ?? [], selectTestGroups(ofProject), filesOfTests(folder)].flat())];
    const evidence = isPackage
      ? folder.find(isProject ? 'pyproject.toml' : 'setup.py', 'pyproject.toml')
      : files[0];
    if (evidence === undefined || (!isPackage && !folder.paths.some((path) => path.endsWith('.py'))))
      return undefined;

    const { interpreter, runner, ...project } = pythonProject(folder);
    const extras = testExtras(folder, [
      ...keysAt(pyproject, 'project', 'optional-dependencies'),
      ...keysAt(pyproject, 'tool', 'setuptools', 'dynamic', 'optional-dependencies'),
      ...keysAt(pyproject, 'tool', 'flit', 'metadata', 'requires-extra'),
      ...setuptoolsExtras(folder),
    ]);
    const groups = testGroups(folder);
    const more = installForTests(folder, PIP, [], runner);
    const steps = [
      CREATE_VENV,
      ...installSteps(PIP, files, []),
      // pip cannot install only the dependencies of a package. The setup installs the package again.
      ...(isPackage ? [`${PIP} -e ${quote(extras.length === 0 ? '.' : `.[${extras.join(',')}]`)}`] : []),
      ...(groups.length === 0
        ? []
        : [`${PIP} 'pip>=25.1'`, `${PIP} ${groups.map((it) => `--group ${it}`).join(' ')}`]),
      ...more.steps,
    ];
    const copiesFolder = all.some((file) => /^(\.{1,2}\/\w|file:|\.\s*$)/m.test(folder.text(file)));
    const listed = [...files.map((file) => folder.text(file)), ...more.packages];
    return {
      ...project,
      evidence,
      tools: [interpreter],
      install: {
        steps,
        key: copiesFolder
          ? ['**']
          : ['pyproject.toml', 'setup.py', 'setup.cfg', '*constraints*.txt', ...new Set([...all, ...files])],
      },
      setup: isPackage ? [`${PIP} -e .`] : [],
      stepFiles: more.stepFiles,
      lintLine: pythonLintLine(folder, lint, listed, extras, groups),
    };
  },
};

export const pip: Ecosystem = {
  name: 'pip',
  basedOn: python,
  recogniser: pipRecogniser,
  // The pattern matches `dev-requirements.txt`, `requirements/test.in` and `constraints.txt`, but not `data/constraints.txt`.
  files: {
    manifests: ['requirements*.txt'],
    dependencies: /(?<!\b(?:data|resources|assets)\/)[\w.-]*(?:requirements[\w/.-]*|constraints)\.(?:txt|in)/,
  },
  machine: {
    variables: [
      'PIP_CERT',
      'PIP_INDEX_URL',
      'PIP_EXTRA_INDEX_URL',
      'PIP_TRUSTED_HOST',
      'PIP_FIND_LINKS',
      'PIP_DEFAULT_TIMEOUT',
    ],
    settings: SETTINGS.map((path) => ({ path, keep: (text) => withoutLogins(pipMirrors(text)) })),
    logins: SETTINGS.map((path) => ({ path, secret: /:\/\/(?:[^\s/:]*:)?([^\s/]+)@/, keep: pipMirrors })),
  },
  output: {
    noise:
      /\[notice\] |note: This (?:error originates from a subprocess|is an issue with the package)|hint: See above/,
    wrongVersion: /requires? a different python/,
    needsLogin: /User for \S+: |401 (?:Client )?Error/,
    unknownPackage: /from versions: none/,
  },
};

/** An indented line continues the value before it. */
function pipMirrors(text: string): string {
  const kept = /^(?:\[|(?:(?:extra[-_])?index[-_]url|trusted[-_]host|find[-_]links|cert|timeout)\s*[=:])/;
  return text
    .trim()
    .split(/\r?\n(?![ \t])/)
    .filter((setting) => kept.test(setting))
    .map((setting) => `${setting}\n`)
    .join('');
}

/** pip only warns about an extra that does not exist, so a wrong match does no harm. */
function setuptoolsExtras(folder: Folder): string[] {
  const inCode = /extras_require/i.test(folder.text('setup.py'))
    ? folder.text('setup.py').matchAll(/\b(\w{1,20})['"]\]? *[:=]/g)
    : [];
  const section =
    /^\[options\.extras_require\]\n((?:(?!\[).*\n?)*)/m.exec(folder.text('setup.cfg'))?.[1] ?? '';
  return [...new Set([...inCode, ...section.matchAll(/^([\w-]+) *=/gm)].map(([, name = '']) => name))];
}
