import { expect, test } from 'vitest';
import { type Files, planOf } from '../testing/plan-of.ts';

function workflow(steps: readonly (string | object)[], on: unknown = ['push']): Files {
  const all = steps.map((step) => (typeof step === 'string' ? { run: step } : step));
  return { '.gitea/workflows/ci.yml': { on, jobs: { ci: { steps: all } } } };
}

function lintersOf(files: Files, rules?: string) {
  const { checks, recognised } = planOf(files, rules);
  const sentence = recognised.find((line) => line.startsWith('Not run')) ?? '';
  return {
    run: checks.filter(({ isLinter }) => isLinter).map(({ run }) => run),
    named: sentence.match(/(?<=`)[^`]+(?=` \()/g) ?? [],
  };
}

const node = (scripts: object): Files => ({
  'package.json': {
    scripts: { test: 'jest', ...scripts },
    devDependencies: { eslint: '9', typescript: '5' },
  },
});
const GO = { 'go.mod': 'go 1.22' };
const PYTHON = {
  'setup.py': '',
  'requirements-dev.txt': 'ruff==0.5.0\nflake8-bugbear\npre-commit',
  'test_a.py': '',
};

test.each<[string, Files, string[], string[]]>([
  [
    'scripts run once, with or without a workflow',
    {
      ...node({ lint: 'eslint .', typecheck: 'tsc', 'lint:fix': 'eslint --fix .' }),
      ...workflow(['npm ci && yarn lint', 'npm run lint:fix']),
    },
    ['npm run lint', 'npm run typecheck'],
    [],
  ],
  ['the tests include the linter', node({ pretest: 'npm run lint', lint: 'eslint .' }), [], []],
  ['the tests start the same program', node({ test: 'eslint . && jest', lint: 'eslint .' }), [], []],
  [
    'a script starts another one',
    node({ lint: 'npm run typecheck', typecheck: 'tsc' }),
    ['npm run lint'],
    [],
  ],
  ['a script starts itself', node({ lint: 'eslint . && npm run lint' }), ['npm run lint'], []],
  [
    'a script with a vague name starts only linters',
    node({
      check: 'tsc',
      'lint:js': 'eslint .',
      format: 'prettier --write .',
      verify: 'eslint . && ./deploy',
    }),
    ['npm run check', 'npm run lint:js'],
    [],
  ],
  ['a script changes files', node({ lint: 'eslint --fix .' }), [], ['npm run lint']],
  ['a script needs a program of the machine', node({ lint: 'shellcheck *.sh' }), [], ['npm run lint']],
  [
    'npx starts only dependencies',
    { ...node({}), ...workflow(['npx tsc --noEmit', 'npx prettier --check .', 'npx prettier --write .']) },
    ['npm exec --no -- tsc --noEmit'],
    ['npx prettier --check .'],
  ],
  [
    'Python has only the installed linters',
    {
      ...PYTHON,
      ...workflow([
        'pip install flake8',
        'python -m ruff check .\nflake8 src',
        'ruff format .',
        'pre-commit run -a',
      ]),
    },
    ['ruff check .'],
    ['flake8 src', 'pre-commit run -a'],
  ],
  [
    'uv installs the group dev',
    {
      'uv.lock': '',
      'pyproject.toml': '[dependency-groups]\ndev = ["mypy>=1"]\ntest = []',
      ...workflow(['uv run --frozen mypy src']),
    },
    ['mypy src'],
    [],
  ],
  [
    'Poetry installs the groups that are not optional',
    {
      'pyproject.toml': '[tool.poetry.group.style.dependencies]\nblack = "*"',
      ...workflow(['poetry run black --check .']),
    },
    ['black --check .'],
    [],
  ],
  [
    'tox and pre-commit have environments of their own',
    {
      ...PYTHON,
      'tox.ini': '[testenv:style]\ncommands = ruff check\n[testenv:docs]',
      '.pre-commit-config.yaml': '',
      ...workflow(['tox -e style']),
    },
    [],
    ['tox -e style', 'pre-commit run'],
  ],
  [
    'Go brings vet and gofmt',
    {
      ...GO,
      ...workflow([
        'go vet ./...',
        'test -z "$(gofmt -l .)"',
        'go install a/golint@latest',
        'staticcheck ./...',
        { uses: 'golangci/golangci-lint-action@v6' },
      ]),
    },
    ['go vet ./...', 'test -z "$(gofmt -l .)"'],
    ['staticcheck ./...', 'golangci/golangci-lint-action'],
  ],
  [
    'Rust is stable',
    {
      'Cargo.toml': '',
      ...workflow(['cargo clippy -- -D warnings', 'cargo fmt -- --check', 'cargo +nightly clippy']),
    },
    ['cargo clippy -- -D warnings', 'cargo fmt -- --check'],
    ['cargo +nightly clippy'],
  ],
  [
    'Maven runs only the goals of linters',
    { 'pom.xml': '', ...workflow(['mvn -B spotless:check', 'mvn test']) },
    ['mvn --batch-mode --no-transfer-progress spotless:check'],
    [],
  ],
  [
    'Gradle runs the tasks of linters',
    { 'build.gradle': '', ...workflow(['./gradlew detekt']) },
    ['gradle --no-daemon --console=plain detekt'],
    [],
  ],
  [
    'only a plain recipe runs',
    {
      ...GO,
      Makefile: 'vet:\n\t@echo Vet\n\t@go vet ./...\nlint: tools\n\t$(LINT) run\n',
      ...workflow(['make vet', 'make lint']),
    },
    ['go vet ./...'],
    ['make lint'],
  ],
  [
    'a command needs its surroundings, or may fail',
    {
      ...GO,
      ...workflow([
        'cd a\ngo vet ./a',
        'go vet $(reboot)',
        { run: 'go vet ./b', 'continue-on-error': true },
        { run: 'go vet ./c', 'working-directory': 'c' },
      ]),
    },
    [],
    ['go vet ./a', 'go vet $(reboot)', 'go vet ./c'],
  ],
  [
    'a project is one folder down',
    { 'api/go.mod': '', ...workflow([{ run: 'go vet .', 'working-directory': './api' }]) },
    ['(cd api && go vet .)'],
    [],
  ],
  [
    'no project is known',
    workflow(['./scripts/lint.sh', { name: 'Lint', run: 'mix credo' }]),
    [],
    ['./scripts/lint.sh', 'mix credo'],
  ],
  ['a workflow checks no change', { ...GO, ...workflow(['go vet ./...'], { schedule: [] }) }, [], []],
  ['a workflow cannot be parsed', { ...GO, '.github/workflows/ci.yml': 'on: [' }, [], []],
])('linters run or are named: %s', (_, files, run, named) => {
  expect(lintersOf(files)).toEqual({ run, named });
});

test('the checks of the file get no addition, and the linters that they lack are named', () => {
  const files = node({ lint: 'eslint .', typecheck: 'tsc' });
  expect(lintersOf(files, 'checks: [npm run lint]')).toEqual({ run: [], named: ['npm run typecheck'] });
});

test('linters follow the tests of all projects, and do not count as tests', () => {
  const { checks, recognised } = planOf({ ...node({ test: '', lint: 'eslint .' }), ...GO });
  expect(checks.map(({ name }) => name)).toEqual(['go test', 'npm run lint']);
  expect(recognised[0]).toContain('has found no tests and checks with `npm run lint`');
});

test('the number of linters, and the sentence about the others, have a limit', () => {
  const commands = Array.from({ length: 30 }, (_, index) => `go vet ./${index}${'a'.repeat(100)}`);
  const { checks, recognised } = planOf({ ...GO, ...workflow(commands) });
  expect(checks).toHaveLength(9);
  expect(recognised[1]).toMatch(/^Not run by WHOOSH: .{1,950} and 15 more\.$/);
});

test('a linter of several lines is named in one line', () => {
  const files = { ...GO, ...workflow(['if true; then\n  go vet ./...\nfi']) };
  expect(lintersOf(files, 'checks: [go test ./...]').named).toEqual([
    expect.stringMatching(/then go vet \S+ fi/),
  ]);
});

const TRACKED = "$(git ls-files '*.py' | cut -d/ -f1 | sort -u)";

test.each([
  ['flake8 . --max-line-length 100', `flake8 --max-line-length 100 ${TRACKED}`],
  ['python -m flake8 --count', `flake8 --count ${TRACKED}`],
  ['flake8 src', 'flake8 src'],
  ['ruff check .', 'ruff check .'],
])('%s reads no package of the virtual environment', (command, run) => {
  const files = { ...PYTHON, 'requirements-dev.txt': 'ruff\nflake8', ...workflow([command]) };
  expect(lintersOf(files).run).toEqual([run]);
});
