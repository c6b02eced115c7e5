import { expect, test } from 'vitest';
import { NPM_PROJECT, planOf } from './testing/plan-of.ts';

const checkNames = (...given: Parameters<typeof planOf>) => planOf(...given).checks.map(({ name }) => name);

test('nothing is guessed for a repository without a project', () => {
  expect(planOf({ 'README.md': '', 'package.json': {}, 'requirements.txt': 'a' })).toEqual({
    tools: [],
    leftOut: [],
    repairs: [],
    candidates: [],
    services: [],
    checks: [],
    env: {},
    path: [],
    secrets: [],
    recognised: [],
    sources: [],
  });
});

test('without a file, the plan has guessed steps and says what was recognised', () => {
  expect(planOf({ ...NPM_PROJECT, '.nvmrc': 'v20.11.1\n' })).toMatchObject({
    tools: [{ spec: 'nodejs=20', isGuessed: true }],
    install: { run: 'npm ci --ignore-scripts --no-audit', isGuessed: true },
    setup: { run: 'npm rebuild && npm run prepare', isGuessed: true },
    checks: [{ name: 'npm test', run: 'npm test', isGuessed: true }],
    recognised: [
      'npm, from `package-lock.json`: WHOOSH installs the dependencies, sets the project up and checks with `npm test`.',
      'Tools from conda-forge, unless the machine has fitting ones: `nodejs=20` (`.nvmrc` names 20.11.1).',
    ],
  });
});

test('the file wins, and recognition adds the tools that it does not name', () => {
  const rules = `
tools: [python=3.12, postgresql=17]
install: {run: uv sync, key: [uv.lock]}
setup: make generate
services: {db: {run: 'scripts/test-db {port}'}}
checks: [{name: unit, run: pytest, report: out.xml}, ruff check]
path: [bin]`;
  expect(planOf({ 'uv.lock': '', 'pyproject.toml': '', '.python-version': '3.9' }, rules)).toMatchObject({
    tools: [
      { spec: 'python=3.12', isGuessed: false },
      { spec: 'postgresql=17', isGuessed: false },
      { spec: 'uv>=0.9', isGuessed: true },
    ],
    install: { run: 'uv sync', key: ['uv.lock'], isGuessed: false },
    setup: { run: 'make generate', isGuessed: false },
    services: [{ name: 'db', run: 'scripts/test-db {port}', ready: 'port' }],
    checks: [
      { name: 'unit', reports: ['out.xml'], isGuessed: false },
      { name: 'ruff check', run: 'ruff check' },
    ],
    path: ['bin', '.venv/bin'],
    recognised: [expect.stringMatching(/ones: `uv>=0.9`\.$/)],
  });
});

test('each guess can be switched off', () => {
  const plan = planOf(NPM_PROJECT, 'tools: []\ninstall: false\nchecks: []');
  expect(plan).toMatchObject({ tools: [], install: undefined, setup: undefined, checks: [], recognised: [] });
  expect(planOf(NPM_PROJECT, 'setup: false')).toMatchObject({
    install: { isGuessed: true },
    setup: undefined,
  });
});

test.each(['npm ci', 'npm install && npm run build', 'yarn', 'corepack enable; pnpm i'])(
  '`setup: %s` gets no second install',
  (run) => {
    expect(planOf(NPM_PROJECT, `setup: ${run}`)).toMatchObject({ install: undefined, setup: { run } });
  },
);

test('another setup runs after the guessed install and its scripts, even when these fail', () => {
  expect(planOf(NPM_PROJECT, 'setup: make generate')).toMatchObject({
    install: { isGuessed: true },
    setup: {
      run: expect.stringMatching(/^\(npm rebuild .*\) \|\| echo .*\nmake generate$/),
      isGuessed: false,
    },
  });
});

test('an own install with pnpm gets pnpm as a tool', () => {
  const { tools } = planOf({ ...NPM_PROJECT, 'pnpm-lock.yaml': '' }, 'install: pnpm install');
  expect(tools.map(({ spec }) => spec)).toEqual(['nodejs=22', 'pnpm']);
});

test('an install without a key depends on all files, and with secrets on the recognised ones', () => {
  expect(planOf(NPM_PROJECT, 'install: make deps').install?.key).toEqual(['**']);
  expect(planOf({}, 'install: make deps\nsecrets: [A]').install?.key).toEqual(['**']);
  expect(planOf(NPM_PROJECT, 'install: npm ci\nsecrets: [A]').install?.key).toContain('package-lock.json');
});

test('projects one folder down run in their folders', () => {
  const plan = planOf({
    'api/go.mod': 'go 1.22',
    'my web/package.json': NPM_PROJECT['package.json'],
    'my web/.nvmrc': '24',
    'examples/Cargo.toml': '',
    '$(reboot)/go.mod': '',
  });
  expect(plan.checks).toMatchObject([
    { name: 'npm test (my web)', run: "(cd 'my web' && npm test)" },
    { name: 'go test (api)', run: '(cd api && go test ./...)' },
  ]);
  expect(plan.install?.key).toEqual(expect.arrayContaining(['my web/package.json', 'api/**/go.sum']));
  expect(plan.tools.map(({ spec }) => spec)).toEqual(['nodejs=24', 'go>=1.22']);
});

test('members of a workspace and a Makefile beside a known project add no check', () => {
  const files = { 'Cargo.toml': '[workspace]', 'core/Cargo.toml': '', Makefile: 'test:\n\tcargo test' };
  expect(checkNames({ ...files, ...NPM_PROJECT })).toEqual(['npm test', 'cargo test']);
});

test('the plan says so when it leaves projects out', () => {
  const files = Object.fromEntries(Array.from({ length: 202 }, (_, index) => [`s${100 + index}/go.mod`, '']));
  expect(checkNames(files)).toHaveLength(40);
  expect(planOf(files).recognised.join(' ')).toMatch(
    /leaves out `s140`, .* for projects in `s300`, `s301`\./,
  );
});

test('each step names the file that it comes from', () => {
  const rules = "tools: [jq]\nenv: {A: b}\nsetup: make data\nservices: {db: {run: 'db {port}'}}";
  const { sources } = planOf({ ...NPM_PROJECT, '.nvmrc': '20', 'api/go.mod': '' }, rules);
  expect(sources?.map(({ stage, text, file }) => `${stage}: ${text} < ${file}`)).toEqual([
    'tools: jq < .whoosh.yaml',
    'tools: nodejs=20 < .nvmrc',
    'tools: go < api/go.mod',
    'install: npm ci --ignore-scripts --no-audit < package-lock.json',
    'install: (cd api && go mod download) < api/go.mod',
    'services: db < .whoosh.yaml',
    'env: GOFLAGS < api/go.mod',
    'env: A < .whoosh.yaml',
    'setup: npm rebuild && npm run prepare < package-lock.json',
    'setup: make data < .whoosh.yaml',
    'checks: npm test < package.json',
    'checks: (cd api && go test ./...) < api/go.mod',
  ]);
});

test('a check names one path or several, inside of the repository', () => {
  const pathsOf = (paths: string) =>
    planOf({}, `checks: [{name: a, run: a, paths: ${paths}}]`).checks[0]?.paths;
  expect(pathsOf('web')).toEqual(['web']);
  expect(pathsOf("[web, '!**.md']")).toEqual(['web', '!**.md']);
  expect(() => pathsOf('[../web]')).toThrow('without `..`');
  expect(() => pathsOf('[]')).toThrow('paths');
});
