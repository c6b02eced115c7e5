import { type Ecosystem, keysAt, valueAt } from '../project.ts';
import { anyVersion } from '../tool-needs.ts';
import { CREATE_VENV, forTests, PYTHON_FILES, pythonProject, testExtras, VENV_PYTHON } from './python.ts';

export const poetry: Ecosystem = {
  reads: PYTHON_FILES,
  recognise(folder) {
    const pyproject = folder.toml('pyproject.toml');
    const settings = valueAt(pyproject, 'tool', 'poetry');
    if (!folder.has('poetry.lock') && settings === undefined) return undefined;
    const { python, runner, ...project } = pythonProject(folder);
    const install = [
      'poetry install --no-interaction',
      ...forTests([...keysAt(settings, 'group'), ...keysAt(pyproject, 'dependency-groups')]).map(
        (it) => `--with ${it}`,
      ),
      ...[...testExtras(pyproject), ...forTests(keysAt(settings, 'extras'))].map((it) => `--extras ${it}`),
    ].join(' ');
    const addRunner = runner.length === 0 ? [] : [`${VENV_PYTHON} -m pip install ${runner.join(' ')}`];
    return {
      ...project,
      name: 'Poetry',
      evidence: folder.find('poetry.lock') ?? 'pyproject.toml',
      tools: [python, anyVersion('poetry')],
      install: {
        // Poetry uses an existing `.venv`. Without one, it would install into an active conda environment.
        steps: [CREATE_VENV, `VIRTUAL_ENV="$PWD/.venv" ${install} --no-root --no-directory`, ...addRunner],
        key: ['poetry.lock', 'pyproject.toml', 'poetry.toml'],
      },
      // An application often has no package that Poetry could install.
      setup: [
        `VIRTUAL_ENV="$PWD/.venv" ${install}${hasPackage(folder.paths, pyproject) ? '' : ' --no-root'}`,
      ],
    };
  },
};

function hasPackage(paths: readonly string[], pyproject: unknown): boolean {
  if (valueAt(pyproject, 'tool', 'poetry', 'packages') !== undefined) return true;
  const name = valueAt(pyproject, 'project', 'name') ?? valueAt(pyproject, 'tool', 'poetry', 'name');
  const module = typeof name === 'string' ? name.toLowerCase().replaceAll(/[-.]/g, '_') : '';
  return paths.some((path) => /^(?:src\/)?([^/]+?)(?:\/|\.py$)/.exec(path)?.[1] === module);
}
