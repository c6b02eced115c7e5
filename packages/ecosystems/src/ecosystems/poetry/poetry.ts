import { keysAt, valueAt } from '../common/parsed-data.ts';
import { anyVersion, type Program } from '../common/tool-needs.ts';
import { type Ecosystem, type Recogniser } from '../ecosystem.ts';
import { CREATE_VENV, PIP, PYTHON_FILES, pythonLintLine, pythonProject } from '../python/project.ts';
import { python } from '../python/python.ts';
import {
  filesOfTests,
  selectTestGroups,
  installForTests,
  projectExtras,
  testExtras,
} from '../python/requirements.ts';

const POETRY: Program = { name: 'poetry', version: 'poetry --version', lineLength: 1 };

/** Poetry 2 does not run on an older Python. */
const PYTHON_MINOR_MIN = 9;

const poetryRecogniser: Recogniser = {
  marker: /^pyproject\.toml$/,
  reads: new RegExp(`${PYTHON_FILES.source}|^poetry\\.lock$`),
  recognise(folder, lint) {
    const pyproject = folder.toml('pyproject.toml');
    const settings = valueAt(pyproject, 'tool', 'poetry');
    if (!folder.has('poetry.lock') && settings === undefined) return undefined;
    const newest = newestWithWheels(folder.text('poetry.lock'));
    const { interpreter, runner, ...project } = pythonProject(folder, newest);
    const groups = selectTestGroups([
      ...keysAt(settings, 'group'),
      ...keysAt(pyproject, 'dependency-groups'),
    ]);
    const [extras, files] = [projectExtras(folder), filesOfTests(folder)];
    const install = [
      'VIRTUAL_ENV="$PWD/.venv" poetry install --no-interaction',
      ...groups.map((it) => `--with ${it}`),
      ...[...extras, ...testExtras(folder, keysAt(settings, 'extras'))].map((it) => `--extras ${it}`),
    ].join(' ');
    const more = installForTests(folder, PIP, files, runner);
    const ofGroups = keysAt(settings, 'group')
      .filter((it) => groups.includes(it) || valueAt(settings, 'group', it, 'optional') !== true)
      .flatMap((it) => keysAt(settings, 'group', it, 'dependencies'));
    const listed = [...ofGroups, ...keysAt(settings, 'dev-dependencies')];
    return {
      ...project,
      evidence: folder.find('poetry.lock') ?? 'pyproject.toml',
      tools: [interpreter, anyVersion(POETRY)],
      install: {
        // Poetry uses an existing `.venv`. Without one, it would install into an active conda environment.
        steps: [CREATE_VENV, `${install} --no-root --no-directory`, ...more.steps],
        key: ['poetry.lock', 'pyproject.toml', 'poetry.toml', ...files],
      },
      stepFiles: more.stepFiles,
      lintLine: pythonLintLine(folder, lint, listed, extras, groups),
      // An application often has no package that Poetry could install.
      setup: [`${install}${hasPackage(folder.paths, pyproject) ? '' : ' --no-root'}`],
    };
  },
};

export const poetry: Ecosystem = {
  name: 'Poetry',
  basedOn: python,
  recogniser: poetryRecogniser,
  programs: [POETRY],
  files: { locks: ['poetry.lock'] },
  commands: { launcher: /poetry run/ },
  output: { wrongVersion: /Python version \S+ is not (?:supported|allowed) by the project/ },
};

/** On a newer Python, Poetry would compile the locked versions of native packages. That takes minutes, and often fails. */
function newestWithWheels(lock: string): string | undefined {
  const minors = new Map<string, number>();
  for (const entry of lock.split('[[package]]')) {
    if (/-none-any|-abi3-|^markers = .*python_(full_)?version/m.test(entry)) continue;
    for (const [, name = '', minor] of entry.matchAll(/"(\w+)-[^"-]+-cp3(\d\d?)-/g)) {
      minors.set(name, Math.max(minors.get(name) ?? 0, Number(minor)));
    }
  }
  const lowest = Math.min(...minors.values());
  return minors.size === 0 || lowest < PYTHON_MINOR_MIN ? undefined : `3.${lowest}`;
}

function hasPackage(paths: readonly string[], pyproject: unknown): boolean {
  if (valueAt(pyproject, 'tool', 'poetry', 'packages') !== undefined) return true;
  const name = valueAt(pyproject, 'project', 'name') ?? valueAt(pyproject, 'tool', 'poetry', 'name');
  const module = typeof name === 'string' ? name.toLowerCase().replaceAll(/[-.]/g, '_') : '';
  return paths.some((path) => /^(?:src\/)?([^/]+?)(?:\/|\.py$)/.exec(path)?.[1] === module);
}
