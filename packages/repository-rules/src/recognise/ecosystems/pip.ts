import { type Ecosystem, type Folder, keysAt, quote, valueAt } from '../project.ts';
import { CREATE_VENV, forTests, PYTHON_FILES, pythonProject, testExtras, VENV_PYTHON } from './python.ts';

const REQUIREMENTS = /^(tests?\/)?([\w-]*requirements[\w.-]*|requirements\/[\w.-]+)\.txt$/;
const PIP = `${VENV_PYTHON} -m pip install`;
const TOX_DEPENDENCIES_MAX = 30;

export const pip: Ecosystem = {
  reads: new RegExp(`${PYTHON_FILES.source}|${REQUIREMENTS.source}`),
  recognise(folder) {
    const pyproject = folder.toml('pyproject.toml');
    const isProject = valueAt(pyproject, 'project') !== undefined;
    const isPackage = isProject || folder.has('setup.py') || valueAt(pyproject, 'build-system') !== undefined;
    const all = folder.paths.filter((path) => REQUIREMENTS.test(path));
    const main = folder.find('requirements.txt', 'requirements/base.txt');
    const files = [...(main === undefined ? [] : [main]), ...forTests(all)];
    const evidence = isPackage
      ? folder.find(isProject ? 'pyproject.toml' : 'setup.py', 'pyproject.toml')
      : files[0];
    if (evidence === undefined || (!isPackage && !folder.paths.some((path) => path.endsWith('.py'))))
      return undefined;

    const { python, runner, ...project } = pythonProject(folder);
    const extras = isProject ? testExtras(pyproject) : forTests(setuptoolsExtras(folder));
    const groups = forTests(keysAt(pyproject, 'dependency-groups'));
    const more = [...new Set([...toxDependencies(folder), ...runner])];
    const steps = [
      CREATE_VENV,
      // Each file has its own command, because hashes in one file would be demanded of all.
      ...files.map((file) => `${PIP} -r ${quote(file)}`),
      // pip cannot install only the dependencies of a package. The setup installs the package again.
      ...(isPackage ? [`${PIP} -e ${quote(extras.length === 0 ? '.' : `.[${extras.join(',')}]`)}`] : []),
      ...(groups.length === 0
        ? []
        : [`${PIP} 'pip>=25.1'`, `${PIP} ${groups.map((it) => `--group ${it}`).join(' ')}`]),
      ...(more.length === 0 ? [] : [`${PIP} ${more.map(quote).join(' ')}`]),
    ];
    const copiesFolder = all.some((file) => /^(\.{1,2}\/\w|file:|\.\s*$)/m.test(folder.text(file)));
    return {
      ...project,
      name: 'pip',
      evidence,
      tools: [python],
      install: {
        steps,
        key: copiesFolder ? ['**'] : ['pyproject.toml', 'setup.py', 'setup.cfg', '*constraints*.txt', ...all],
      },
      setup: isPackage ? [`${PIP} -e .`] : [],
    };
  },
};

/** pip only warns about an extra that does not exist, so a wrong match does no harm. */
function setuptoolsExtras(folder: Folder): string[] {
  const inCode = /extras_require/i.test(folder.text('setup.py'))
    ? folder.text('setup.py').matchAll(/\b(\w{1,20})['"]\]? *[:=]/g)
    : [];
  const section =
    /^\[options\.extras_require\]\n((?:(?!\[).*\n?)*)/m.exec(folder.text('setup.cfg'))?.[1] ?? '';
  return [...new Set([...inCode, ...section.matchAll(/^([\w-]+) *=/gm)].map(([, name = '']) => name))];
}

/** Many projects list what their tests need only in tox.ini. Entries with options or conditions are left out. */
function toxDependencies(folder: Folder): string[] {
  const section = /^\[testenv\]\n((?:(?!\[).*\n?)*)/m.exec(folder.text('tox.ini'))?.[1] ?? '';
  const lines = /^deps *=(.*(?:\n[ \t].*)*)/m.exec(section)?.[1] ?? '';
  return lines
    .split('\n')
    .map((line) => line.replace(/#.*/, '').trim())
    .filter((line) => /^[A-Za-z][\w.-]*(\[[\w,-]+\])? *([<>=!~][\d<>=!~.,* ]+)?$/.test(line))
    .slice(0, TOX_DEPENDENCIES_MAX);
}
