import { textsAt, valueAt } from '../common/parsed-data.ts';
import { isListedFolder } from '../common/patterns.ts';
import { type Folder, type Project } from '../common/project.ts';
import { GITHUB_RELEASES } from '../common/storage-hosts.ts';
import { type Program, versionInRange } from '../common/tool-needs.ts';
import { type Ecosystem, type Recogniser } from '../ecosystem.ts';
import { PYTHON_FILES, pythonLintLine, pythonProject, VENV_PYTHON } from '../python/project.ts';
import { python } from '../python/python.ts';
import { filesOfTests, installForTests, projectExtras, testGroups } from '../python/requirements.ts';

const UV: Program = { name: 'uv', version: 'uv --version', lineLength: 2 };

const uvRecogniser: Recogniser = {
  marker: /^pyproject\.toml$/,
  reads: PYTHON_FILES,
  recognise(folder, lint) {
    if (!folder.has('uv.lock')) return undefined;
    const pyproject = folder.toml('pyproject.toml');
    const { interpreter, runner, ...project } = pythonProject(folder);
    const [extras, groups, files] = [projectExtras(folder), testGroups(folder), filesOfTests(folder)];
    const sync = [
      'uv sync --frozen',
      ...(valueAt(pyproject, 'tool', 'uv', 'workspace') === undefined ? [] : ['--all-packages']),
      ...groups.map((group) => `--group ${group}`),
      ...extras.map((extra) => `--extra ${extra}`),
    ].join(' ');
    const more = installForTests(folder, `uv pip install --python ${VENV_PYTHON}`, files, runner);
    // uv would download exactly this patch version from GitHub.
    const line = /^(\d+\.\d+)\.\d+/m.exec(folder.text('.python-version'))?.[1];
    const listed = textsAt(pyproject, 'tool', 'uv', 'dev-dependencies');
    return {
      ...project,
      ...uvWorkspace(folder, project.checks),
      evidence: 'uv.lock',
      tools: [interpreter, { ...versionInRange(UV, '>=0.9', folder.pathOf('uv.lock')), reason: undefined }],
      install: {
        steps: [`${sync} --no-install-local`, ...more.steps],
        key: ['uv.lock', 'pyproject.toml', 'uv.toml', ...files],
      },
      stepFiles: more.stepFiles,
      setup: [`${sync} --inexact`],
      // uv installs the group `dev` by default.
      lintLine: pythonLintLine(folder, lint, listed, extras, [...groups, 'dev']),
      env: line === undefined ? {} : { UV_PYTHON: line },
    };
  },
};

export const uv: Ecosystem = {
  name: 'uv',
  basedOn: python,
  recogniser: uvRecogniser,
  programs: [UV],
  files: { locks: ['uv.lock'], cacheFolders: ['uv'] },
  commands: { launcher: /uvx|uv run/ },
  machine: {
    variables: [
      'UV_DEFAULT_INDEX',
      'UV_INDEX',
      'UV_INDEX_URL',
      'UV_EXTRA_INDEX_URL',
      'UV_NATIVE_TLS',
      'UV_PYTHON_INSTALL_MIRROR',
    ],
  },
  output: {
    wrongVersion: /project's Python requirement|the current Python version|No interpreter found for/,
  },
  // uv downloads the Python that a project needs.
  network: { registries: ['releases.astral.sh'], storage: GITHUB_RELEASES },
};

/** pytest in the root collects the tests of all members, unless `testpaths` names other folders. */
function uvWorkspace(folder: Folder, checks: Project['checks']): Pick<Project, 'members' | 'memberChecks'> {
  const workspace = valueAt(folder.toml('pyproject.toml'), 'tool', 'uv', 'workspace');
  const members = [...textsAt(workspace, 'members'), ...textsAt(workspace, 'exclude').map((it) => `!${it}`)];
  const settings = ['pytest.ini', 'pyproject.toml', 'tox.ini', 'setup.cfg']
    .map((it) => folder.text(it))
    .join('\n');
  const searched = /^[ \t]*testpaths *= *(\[[^\]]*|.*(?:\n[ \t]+.*)*)/m
    .exec(settings)?.[1]
    ?.match(/[\w.*/-]+/g) ?? ['.'];
  const globs = searched.map((it) => `${it}/**`);
  return {
    members,
    memberChecks(member, path) {
      if (!isListedFolder(path, members)) return undefined;
      const isSearched = member.paths.some((file) => isListedFolder(`${path}/${file}`, globs));
      const shared = `$PWD/${path.replaceAll(/[^/]+/g, '..')}/.venv`;
      return pythonProject(member)
        .checks.filter(({ name }) => !(isSearched && name === 'pytest' && checks[0]?.name === name))
        .map((check) => ({ ...check, run: check.run.replace('$PWD/.venv', shared) }));
    },
  };
}
