import { type Ecosystem, keysAt, valueAt } from '../project.ts';
import { versionInRange } from '../tool-needs.ts';
import { forTests, PYTHON_FILES, pythonProject, testExtras, VENV_PYTHON } from './python.ts';

export const uv: Ecosystem = {
  reads: PYTHON_FILES,
  recognise(folder) {
    if (!folder.has('uv.lock')) return undefined;
    const pyproject = folder.toml('pyproject.toml');
    const { python, runner, ...project } = pythonProject(folder);
    const sync = [
      'uv sync --frozen',
      ...(valueAt(pyproject, 'tool', 'uv', 'workspace') === undefined ? [] : ['--all-packages']),
      ...forTests(keysAt(pyproject, 'dependency-groups')).map((group) => `--group ${group}`),
      ...testExtras(pyproject).map((extra) => `--extra ${extra}`),
    ].join(' ');
    const addRunner =
      runner.length === 0 ? [] : [`uv pip install --python ${VENV_PYTHON} ${runner.join(' ')}`];
    // uv would download exactly this patch version from GitHub.
    const line = /^(\d+\.\d+)\.\d+/m.exec(folder.text('.python-version'))?.[1];
    return {
      ...project,
      name: 'uv',
      evidence: 'uv.lock',
      tools: [python, { ...versionInRange('uv', '>=0.9', 'uv.lock'), reason: undefined }],
      install: {
        steps: [`${sync} --no-install-local`, ...addRunner],
        key: ['uv.lock', 'pyproject.toml', 'uv.toml'],
      },
      setup: [`${sync} --inexact`],
      env: line === undefined ? {} : { UV_PYTHON: line },
    };
  },
};
