import { anyPattern, testNamePattern } from '../common/patterns.ts';
import { GITHUB_SOURCES } from '../common/storage-hosts.ts';
import { type HomeLayer, type PartialEcosystem } from '../ecosystem.ts';
import { installInput } from './install-input.ts';
import { PYTHON } from './project.ts';
import { findToxLinters } from './tox.ts';
import { workflow } from './workflow.ts';

const PIP_SCRIPT = '#!/bin/sh\nexec "${0%/*}/python3" -m pip "$@"\n';

/** A virtual environment that also sees the packages of its Python. So `pip install` writes there, and not into an installation that others use. */
const LAYER: HomeLayer = {
  program: 'python3',
  folder: '.local',
  // A home folder can be used again with another Python.
  create:
    'rm -f "$HOME"/.local/bin/python "$HOME"/.local/bin/python3 "$HOME"/.local/bin/python3.*; python3 -m venv --without-pip --system-site-packages "$HOME/.local"',
  choosesVersion: /^(?:\.python-version|\.tool-versions|\.?mise\b|\.rtx\b|\.config$)/,
  scripts: { 'bin/pip': PIP_SCRIPT, 'bin/pip3': PIP_SCRIPT },
  identity: { file: 'pyvenv.cfg', lines: /^(?:home|version) = .*/gm },
};

/** What uv, Poetry and pip share. */
export const python: PartialEcosystem = {
  name: 'Python',
  workflow,
  installInput,
  programs: [PYTHON],
  // The builds of other languages run it, such as node-gyp, whose older versions need the module distutils.
  onDemand: { specs: ['python=3.11'], programs: { python3: 'python3' } },
  source: { searchPath: 'sys.path', ending: /\.py$/ },
  files: {
    settings: ['MANIFEST.in', 'py.typed', 'pylintrc'],
    manifests: ['pyproject.toml', 'setup.py', 'setup.cfg', 'Pipfile'],
    collected: anyPattern([testNamePattern('py'), /(^|\/)(test_[^/]*|conftest)\.py$/]),
    dependencies: /Pipfile|pyproject\.toml|setup\.(?:py|cfg)/,
    build: ['pyproject.toml', 'setup.cfg', 'tox.ini', 'noxfile.py'],
    generated: ['*_pb2.py', '*_pb2.pyi'],
    ignored: [
      '__pycache__/',
      '*.pyc',
      '*.pyo',
      '.pytest_cache/',
      '.mypy_cache/',
      '.ruff_cache/',
      '.hypothesis/',
      '.tox/',
      '.nox/',
      '.venv/',
      '*.egg-info/',
      '.coverage',
      '.ipynb_checkpoints/',
    ],
    packageFolders: ['.venv', 'site-packages'],
    cacheFolders: ['__pycache__', '.tox', '.nox'],
  },
  commands: {
    launcher: /(pipx|pdm|pipenv|hatch) run|python[\d.]* -m/,
    taskRunners: ['tox', 'nox'],
    linter: /ruff(?! format)|flake8|mypy|(based)?pyright|ty check|pycodestyle|pydocstyle|pyflakes|bandit/,
    formatter: /black|isort|ruff format/,
    lintNames: ['mypy', 'pyright', 'flake8', 'ruff', 'pep8'],
    lintActions: ['ruff', 'black', 'mypy', 'pyright', 'flake8'],
    findLinters: findToxLinters,
    interpreter: /python[\d.]*/,
    textOption: /(?:pytest|python[\d.]*) -k/,
  },
  machine: {
    variables: ['REQUESTS_CA_BUNDLE', 'PYENV_VERSION'],
    toolchains: ['PYENV_ROOT'],
    foldersInHome: { PYENV_ROOT: '.pyenv' },
    mainProgram: 'python3',
    etc: ['python*([0-9.])'],
    installationSigns: ['pyvenv.cfg'],
    installationLinks: ['bin/python', 'versions/*/bin/python'],
  },
  home: {
    folders: { PYTHONUSERBASE: '.local' },
    layer: LAYER,
    // The Python of conda-forge gives the compiler a linker of its own, which does not find the libraries of the machine.
    activate: (has) =>
      has('compiler_compat/ld') || has('share/python_compiler_compat/ld') ? { CC: 'cc', CXX: 'c++' } : {},
  },
  network: {
    registries: [
      'pypi.org',
      'pypi.python.org',
      'files.pythonhosted.org',
      'download.pytorch.org',
      'download-r2.pytorch.org',
    ],
    storage: GITHUB_SOURCES,
  },
};
