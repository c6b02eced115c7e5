import { spawnSync } from 'node:child_process';
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { proposedRulesFile } from '../../proposal/proposed-rules-file.ts';
import { type Files, planOf } from '../../testing/plan-of.ts';

const installOf = (files: Files) => planOf(files).install?.run;
const checksOf = (files: Files) => planOf(files).checks.map(({ run }) => run);
const toolsOf = (files: Files) => planOf(files).tools.map(({ spec }) => spec);

describe('Node.js', () => {
  const manifest = (more: object) => ({ 'package.json': { dependencies: { a: '1' }, ...more } });

  test.each<[Files, string]>([
    [manifest({}), 'npm install --no-package-lock --ignore-scripts'],
    [
      { ...manifest({}), 'pnpm-lock.yaml': "lockfileVersion: '6.0'" },
      'pnpm@8 && pnpm install --frozen-lockfile',
    ],
    [manifest({ packageManager: 'pnpm@9.1.0+sha512.ab' }), 'pnpm@9.1.0 && pnpm install --no-lockfile'],
    [
      { ...manifest({}), 'yarn.lock': '' },
      'yarn install --frozen-lockfile --ignore-engines --ignore-scripts',
    ],
    [manifest({ packageManager: 'yarn@4.5.3' }), '@yarnpkg/cli-dist@4.5.3 && yarn install --mode=skip-build'],
    [
      { ...manifest({}), 'yarn.lock': '', '.yarnrc.yml': 'yarnPath: .yarn/releases/yarn-3.6.0.cjs' },
      'yarn@1 && yarn install --mode=skip-build',
    ],
  ])('%j is installed with %s', (files, line) => expect(installOf(files)).toContain(line));

  test.each<[object, string[]]>([
    [{ test: 'echo "Error: no test specified" && exit 1' }, []],
    [{ test: 'echo start && jest' }, ['npm test']],
    [{ test: 'jest --watch', 'test:ci': 'jest' }, ['npm run test:ci']],
    [{ test: 'jest --watchAll=false' }, ['npm test']],
    [{ test: 'mocha --bail test/' }, ['npm test -- --no-bail']],
  ])('the scripts %j give the checks %j', (scripts, checks) => {
    expect(checksOf(manifest({ scripts }))).toEqual(checks);
  });

  test.each<[object, string[]]>([
    [{ test: 'xo && ava && tsd' }, ['npm exec --no -- ava', 'npm exec --no -- xo', 'npm exec --no -- tsd']],
    [{ test: 'npm run lint && node --test', lint: 'xo' }, ['node --test', 'npm run lint']],
    [{ test: 'ava && tsd' }, ['npm test']],
    [{ test: 'tsc && ava' }, ['npm test']],
    [{ test: 'xo && ava', pretest: 'make' }, ['npm test']],
    [{ test: 'xo && TZ=UTC ava' }, ['npm test']],
    [{ test: 'xo && cd a && ava' }, ['npm test']],
  ])(
    'a linter cannot keep the tests of %j from running, where the script can be split',
    (scripts, checks) => {
      const devDependencies = { xo: '1', ava: '1', tsd: '1', typescript: '5' };
      expect(checksOf(manifest({ scripts, devDependencies }))).toEqual(checks);
    },
  );

  test('a package is built first when its entry point is not in git', () => {
    const files = manifest({ main: './dist/index.js', scripts: { build: 'tsc', test: 'ava' } });
    expect(checksOf(files)).toEqual(['npm run build', 'npm test']);
    expect(checksOf({ ...files, 'dist/index.js': '' })).toEqual(['npm test']);
  });

  test('a workspace without a test script runs those of its members', () => {
    const files = {
      ...manifest({ workspaces: ['*'] }),
      'core/a.test.ts': '',
      'core/package.json': { scripts: { test: 'jest' } },
    };
    expect(checksOf(files)).toEqual(['npm test --workspaces --if-present']);
    expect(planOf(files).install?.key).toContain('**/package.json');
  });

  test('a copied folder makes all files a part of the key', () => {
    expect(planOf(manifest({ dependencies: { a: 'file:a' } })).install?.key).toEqual(['**']);
  });
});

describe('Python', () => {
  const tests = { 'tests/test_a.py': '' };
  const pyproject = `[project]
name = "my-app"
[project.optional-dependencies]
docs = []
test = []
[dependency-groups]
dev = []`;

  test.each<[Files, string]>([
    [
      { 'pyproject.toml': pyproject, 'uv.lock': '' },
      'uv sync --frozen --group dev --extra test --no-install-local',
    ],
    [{ 'pyproject.toml': pyproject, 'poetry.lock': '' }, '--with dev --extras test --no-root'],
    [{ 'pyproject.toml': pyproject }, "pip install -e '.[test]'"],
    [{ 'pyproject.toml': pyproject }, 'pip install --group dev'],
    [{ 'setup.py': "setup(extras_require={'docs': [], 'testing': []})" }, "-e '.[testing]'"],
    [{ 'setup.py': '', 'setup.cfg': '[options.extras_require]\r\ntests =\r\n  a\r\n' }, "-e '.[tests]'"],
    [
      { 'setup.py': '', 'tox.ini': '[testenv]\ndeps =\n  mock>=4\n  py27: a\n  -rb\n' },
      "install 'mock>=4' pytest",
    ],
    [{ 'requirements.txt': '', 'requirements-dev.txt': '' }, '-r requirements-dev.txt'],
    [{ 'setup.py': '', 'requirements/ci.in': '' }, '-r requirements/ci.in'],
    [
      { 'setup.py': '', 'requirements-test.in': '', 'requirements-test.txt': '' },
      'gitignore && .venv/bin/python -m pip install -r requirements-test.txt',
    ],
    [
      { 'setup.py': "setup(tests_require=['mock', # why\n 'a[b]>=1'], name='c')" },
      "install mock 'a[b]>=1' pytest",
    ],
    [{ 'setup.py': '', 'setup.cfg': '[options]\ntests_require =\n  mock' }, 'install mock pytest'],
    [
      { 'setup.py': '', 'ci/needs.txt': '', 'tox.ini': '[testenv]\ndeps = -r{toxinidir}/ci/needs.txt' },
      '-r ci/needs.txt',
    ],
    [{ 'pyproject.toml': pyproject, 'tox.ini': '[testenv]\nextras = docs, other' }, "-e '.[test,docs]'"],
    [
      { 'setup.py': '', 'tox.toml': `[env_run_base]\ndeps = ["a; os_name == 'posix'"]` },
      "install 'a; os_name == ",
    ],
    [
      { 'pyproject.toml': '[project]\n[tool.hatch.envs.hatch-test]\nextra-dependencies = ["mock"]' },
      'install mock pytest',
    ],
    [{ 'pyproject.toml': '[project]\n[tool.pdm.dev-dependencies]\ntest = ["mock"]' }, 'install mock pytest'],
  ])('%j is installed with %s', (files, line) => expect(installOf({ ...files, ...tests })).toContain(line));

  test.each(['requirements-dev.txt', 'uv.lock', 'poetry.lock'])(
    'the requirements beside the tests are installed and are a part of the key, also with %s',
    (other) => {
      const unused = { 'tests/requirements-docs.txt': '', 'tests/fixtures/a/requirements.txt': '' };
      const { install } = planOf({
        'pyproject.toml': pyproject,
        [other]: '',
        'tests/requirements.txt': '',
        ...unused,
        ...tests,
      });
      const expected = [...(other.endsWith('.txt') ? [other] : []), 'tests/requirements.txt'];
      expect(install?.run.match(/(?<= -r )\S+/g)).toEqual(expected);
      expect(install?.key).toContain('tests/requirements.txt');
    },
  );

  test('the setup installs the project itself, if it is a package', () => {
    const poetry = { 'pyproject.toml': pyproject, 'poetry.lock': '' };
    expect(planOf({ 'setup.py': '' }).setup?.run).toBe('.venv/bin/python -m pip install -e .');
    expect(planOf({ 'requirements.txt': '', ...tests }).setup).toBeUndefined();
    expect(planOf(poetry).setup?.run).toContain('--no-root');
    expect(planOf({ ...poetry, 'src/my_app/a.py': '' }).setup?.run).not.toContain('--no-root');
  });

  test.each<[Files, RegExp[]]>([
    [{}, []],
    [tests, [/-m pytest .*pytest\.xml$/]],
    [{ ...tests, 'src/a/__init__.py': '' }, [/^PYTHONPATH="\$PWD\/src.* python3 -m pytest/]],
    [{ 'tests.py': '' }, [/-m pytest .* tests\.py$/]],
    [{ 'manage.py': '', 'shop/tests.py': '' }, [/manage\.py test/]],
  ])('%j has the checks %s', (files, checks) => {
    expect(checksOf({ 'setup.py': '', ...files })).toEqual(checks.map((it) => expect.stringMatching(it)));
  });

  test('Poetry gets a Python for which its lock file has wheels, if the project accepts it', () => {
    const lock = `[[package]]
files = [{file = "a-1.0-cp310-cp310-win32.whl"}, {file = "a-1.0-cp311-cp311-win32.whl"}]
[[package]]
files = [{file = "b-1.0-cp39-cp39-win32.whl"}, {file = "b-1.0-py3-none-any.whl"}]`;
    const toolsFor = (range: string) =>
      toolsOf({ 'poetry.lock': lock, 'pyproject.toml': `[tool.poetry.dependencies]\npython = "${range}"` });
    expect(toolsFor('^3.8')).toEqual(['python=3.11', 'poetry']);
    expect(toolsFor('^3.13')).toEqual(['python=3.13', 'poetry']);
  });

  test.each([
    ['>=3.8', 'python=3.12'],
    ['>= 3.13', 'python=3.13'],
    ['>=3.8, !=3.9.0, <3.11', 'python=3.10'],
    ['~=3.9', 'python=3.12'],
    ['~=3.9.2', 'python=3.9'],
    ['==3.11.*', 'python=3.11'],
  ])('requires-python %s installs %s', (range, spec) => {
    expect(toolsOf({ 'pyproject.toml': `[project]\nrequires-python = "${range}"` })).toEqual([spec]);
  });
});

test('Go and Cargo test a whole workspace', () => {
  expect(checksOf({ 'go.work': 'go 1.23' })).toEqual(["go test $(go list -m -f '{{.Path}}/...')"]);
  expect(checksOf({ 'Cargo.toml': '[workspace]' })).toEqual(['cargo test --workspace --no-fail-fast']);
  expect(installOf({ 'go.mod': '', 'vendor/modules.txt': '' })).toBeUndefined();
});

test.each<[Files, string[]]>([
  [{ 'pom.xml': '<source>1.6</source>' }, ['openjdk=11', 'maven']],
  [{ 'pom.xml': '<java.version>21</java.version>', 'build.gradle': '' }, ['openjdk=21', 'maven']],
  [{ 'build.gradle.kts': 'jvmToolchain(21)' }, ['openjdk=21', 'gradle']],
  [
    { 'build.gradle': '', 'gradle/wrapper/gradle-wrapper.properties': 'gradle-6.8-bin' },
    ['openjdk=11', 'gradle=6'],
  ],
])('%j gets %j', (files, tools) => expect(toolsOf(files)).toEqual(tools));

test.each([
  ['9.1.0', 11, 'openjdk=17'],
  ['7.2', 21, 'openjdk=11'],
])('Gradle %s with the toolchain %i also gets %s to run on', (version, toolchain, own) => {
  const plan = planOf({
    'build.gradle.kts': `jvmToolchain(${toolchain})`,
    'gradle/wrapper/gradle-wrapper.properties': `gradle-${version}-bin`,
  });
  const homeVariable = `JDK${toolchain}_HOME`;
  expect(plan.tools.slice(0, 2)).toMatchObject([
    { spec: own },
    { spec: `openjdk=${toolchain}`, homeVariable },
  ]);
  expect(plan.install?.run).toContain(`installations.fromEnv=${homeVariable}`);
  const proposed = proposedRulesFile(undefined, plan)?.replaceAll(/^#.*/gm, '');
  expect(proposed).toContain(own);
  expect(proposed).not.toContain(`openjdk=${toolchain}`);
});

test('CMake switches the tests on, and only builds a project without tests', () => {
  const tested = 'option(A_BUILD_TESTS "" OFF)\noption(A_FUZZ "" OFF)\nenable_testing()';
  expect(checksOf({ 'CMakeLists.txt': tested })[0]).toMatch(/build" -DA_BUILD_TESTS=ON && .* && ctest /);
  expect(planOf({ 'CMakeLists.txt': '# enable_testing()' }).checks).toMatchObject([
    { name: 'cmake --build' },
  ]);
});

test.each([
  ['test:\n\t./run', ['make --keep-going test']],
  ['all check: a ## tests\n', ['make --keep-going check']],
  ['.PHONY: test\ntest:\nall:\n\tcc', []],
  ['test := a\ntest: A = b\ntest-data: c\n', []],
])('the Makefile %j has the checks %j', (text, checks) =>
  expect(checksOf({ Makefile: text })).toEqual(checks),
);

test('no text of a file reaches a command or a tool', () => {
  const bad = '1.2.3$(reboot)';
  const plan = planOf({
    'package.json': { packageManager: `pnpm@${bad}`, engines: { node: bad } },
    'pyproject.toml': `[project]\nrequires-python = "${bad}"\n[dependency-groups]\n"$(reboot)-test" = []`,
    'tox.ini': `[testenv]\ndeps = a==${bad}`,
    'Cargo.toml': `[package]\nrust-version = "${bad}"`,
    'go.mod': `go ${bad}`,
    '.tool-versions': `ruby ${bad}\n$(reboot) 1`,
  });
  expect(plan.tools).toHaveLength(5);
  expect(JSON.stringify({ ...plan, recognised: [] })).not.toContain('reboot');
});

test('a manifest that cannot be parsed is left to its tool', () => {
  expect(checksOf({ 'Cargo.toml': '[[[', 'package.json': '{' })).toEqual(['cargo test --no-fail-fast']);
});

test.each([
  ['<failure message="a"/>', 1],
  ['<flakyFailure message="a"/>', 0],
])('the check of Maven modules with the report %s exits with %i', (result, exitCode) => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'whoosh-maven-'));
  const reports = 'core/target/surefire-reports';
  const mvn = `mvn() { mkdir -p ${reports}; echo '<testcase>${result}</testcase>' > ${reports}/TEST-A.xml; }`;
  const [check] = checksOf({ 'pom.xml': '<modules>' });
  expect(spawnSync('sh', ['-c', `${mvn}; ${check}`], { cwd: folder.path }).status).toBe(exitCode);
});

test('the members of a pnpm workspace come from its own file', () => {
  const files = {
    'package.json': { scripts: { test: 'vitest' } },
    'pnpm-workspace.yaml': 'packages: [apps/*]',
  };
  expect(planOf(files).projects).toMatchObject([{ members: ['apps/*'] }]);
});

test.each<Files>([
  { 'setup.py': '' },
  { 'pyproject.toml': '[project]', 'uv.lock': '' },
  { 'pyproject.toml': '[tool.poetry]', 'poetry.lock': '' },
])('beside %j, the packages of tox.ini are shown with that file', (files) => {
  const { sources = [] } = planOf({ ...files, 'tox.ini': '[testenv]\ndeps = mock', 'test_a.py': '' });
  expect(sources.filter(({ stage }) => stage === 'install')).toMatchObject([
    { file: Object.keys(files).at(-1), text: expect.not.stringContaining('mock') },
    { file: 'tox.ini', text: expect.stringMatching(/ mock pytest$/) },
  ]);
});
