import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { concerns } from '../../scope/check-paths.ts';
import { proposedRulesFile } from '../../proposal/proposed-rules-file.ts';
import { type Files, NPM_PROJECT, planOf } from '../../testing/plan-of.ts';

const namesOf = (files: Files) =>
  planOf(files)
    .checks.map(({ name }) => name)
    .join(', ');
const BILLING = { 'services/billing/requirements.txt': '', 'services/billing/test_tax.py': '' };
const workspace = (script?: string): Files => ({
  'package.json': { workspaces: ['apps/*'], scripts: { test: script, all: 'turbo run test' } },
  'apps/a/package.json': { name: '@x/a', scripts: { test: 'jest' }, dependencies: { jest: '1' } },
  'apps/a/a.test.js': '',
  'apps/b/package.json': { name: '@x/b', scripts: { test: 'vitest' } },
});

test.each([
  [undefined, 'npm test --workspaces --if-present'],
  ['npm run all', 'npm test'],
  ['pnpm -r test', 'npm test'],
  ["pnpm --filter './apps/**' test", 'npm test'],
  ['npm test -w @x/a', 'npm test, npm test (apps/b)'],
  ['cd apps/b && npm test', 'npm test, npm test (apps/a)'],
  ['jest --ci', 'npm test, npm test (apps/b)'],
  ['turbo run build && jest src', 'npm test, npm test (apps/a), npm test (apps/b)'],
])('a workspace with the script %s is installed once, and has the checks %s', (script, names) => {
  expect(namesOf(workspace(script))).toBe(names);
  const { install, checks } = planOf(workspace(script));
  expect(install?.run).not.toContain('apps');
  expect(checks.filter(({ prepare, paths }) => prepare ?? paths)).toEqual([]);
});

const uv = (more: string): Files => ({
  'uv.lock': '',
  'pyproject.toml': `[tool.uv.workspace]\nmembers = ["libs/*"]\n${more}`,
  'libs/a/pyproject.toml': '[project]',
  'libs/a/tests/test_a.py': '',
});

test.each<[string, Files]>([
  [
    'go test (a/b/c/d/e/f)',
    { 'a/b/c/d/e/f/go.mod': '', 'a/testdata/x/go.mod': '', 'a/node_modules/x/go.mod': '' },
  ],
  ['go test, go test (sdk)', { 'go.mod': '', 'sdk/go.mod': '' }],
  [
    'go test, go test (c)',
    { 'go.work': 'use ./a\nuse (\n ./x/b\n // ./c\n)', 'a/go.mod': '', 'x/b/go.mod': '', 'c/go.mod': '' },
  ],
  ['node --test (a)', { 'package.json': { workspaces: ['a'] }, 'a/package.json': {}, 'a/a.test.js': '' }],
  [
    'npm test, npm test (apps/a), npm test (apps/b)',
    { ...workspace('jest'), 'jest.config.js': "roots: ['src']" },
  ],
  ['yarn test, yarn test (apps/b)', { ...workspace('jest'), 'yarn.lock': '' }],
  ['bun test, bun run test (apps/a), bun run test (apps/b)', { ...workspace(), 'bun.lock': '' }],
  [
    'pnpm test, npm test (apps/b)',
    { ...workspace('pnpm -r test'), 'pnpm-workspace.yaml': "packages: ['!**/b']" },
  ],
  [
    'jest',
    {
      'package.json': { workspaces: ['a'], devDependencies: { jest: '1' } },
      'a/package.json': {},
      'a/a.test.js': '',
    },
  ],
  ['pytest', uv('')],
  ['pytest', uv('[tool.pytest.ini_options]\ntestpaths = ["libs/*/tests"]')],
  ['pytest, pytest (libs/a)', uv('[tool.pytest.ini_options]\ntestpaths = ["tests"]')],
  [
    'cargo test, cargo test (b)',
    { 'Cargo.toml': '[workspace]\nexclude = ["b"]', 'a/Cargo.toml': '', 'b/Cargo.toml': '' },
  ],
  [
    'cargo test, cargo test (b)',
    { 'Cargo.toml': '[workspace]\ndefault-members = ["a"]', 'a/Cargo.toml': '', 'b/Cargo.toml': '' },
  ],
  [
    'mvn test, mvn test (c)',
    {
      'pom.xml': '<module>a</module><!-- <module>c</module> -->',
      'a/pom.xml': '<module>../b</module>',
      'b/pom.xml': ' ',
      'c/pom.xml': ' ',
    },
  ],
  [
    'gradle test, gradle test (c)',
    {
      'settings.gradle': "include 'a',\n ':x:b'",
      'a/build.gradle': '',
      'x/b/build.gradle': '',
      'buildSrc/build.gradle': '',
      'c/settings.gradle': '',
    },
  ],
  ['gradle test', { 'settings.gradle': 'names.each { include it }', 'a/build.gradle': '' }],
])('the checks are %s (%#)', (names, files) => expect(namesOf(files)).toBe(names));

test('a nested project changes neither the install nor the versions of a main project', () => {
  const alone = planOf(NPM_PROJECT);
  const plan = planOf({ ...NPM_PROJECT, ...BILLING, 'services/billing/.nvmrc': '12' });
  expect(plan).toMatchObject({
    install: alone.install,
    setup: alone.setup,
    path: [],
    tools: [...alone.tools, { isOptional: true }],
  });
  expect(plan.checks[1]?.prepare).toContain('-r requirements.txt');
  expect(planOf({}, proposedRulesFile(undefined, plan)).checks[1]).toMatchObject({
    run: expect.stringMatching(/requirements.txt.* -m pytest/),
    paths: plan.checks[1]?.paths,
  });
});

test('with declared checks, a nested project is installed only for a check with paths', () => {
  const run = 'cd services/billing && pytest';
  expect(planOf(BILLING, `checks: [${run}]`)).toMatchObject({ install: undefined, tools: [] });
  expect(planOf(BILLING, `checks: [{name: a, run: ${run}, paths: services}]`).install?.run).toContain(
    'billing',
  );
});

test.each([
  ['src/a.js', []],
  ['README.md', []],
  ['x/a/a.go', ['x/a']],
  ['x/c/c.go', ['x/a', 'x/b', 'x/c']],
  ['schema/a.sql', ['x/a', 'x/b', 'x/c']],
])('a change of %s concerns the nested projects %j', (path, folders) => {
  const modules = { 'x/a/go.mod': 'replace b => ../b', 'x/b/go.mod': 'replace c => ../c', 'x/c/go.mod': '' };
  const { checks } = planOf({ ...NPM_PROJECT, 'src/a.js': '', ...modules });
  expect(checks.filter((check) => concerns(check, [path])).map(({ nestedIn }) => nestedIn)).toEqual([
    undefined,
    ...folders,
  ]);
});

test('after a failed install the other projects are installed, and the step fails', () => {
  const line = planOf({ ...NPM_PROJECT, 'go.mod': '' }).install?.run;
  const result = spawnSync('sh', ['-c', `npm() { false; }; go() { echo go; }; ${line}`], {
    encoding: 'utf8',
  });
  expect(result).toMatchObject({ status: 1, stdout: 'go\n' });
});
