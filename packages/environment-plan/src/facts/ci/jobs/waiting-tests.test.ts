import { expect, test } from 'vitest';
import { concerns } from '../../../scope/check-paths.ts';
import { type Files, NPM_PROJECT, planWith } from '../../../testing/plan-of.ts';
import { job, workflow } from '../../../testing/translate.ts';

const CHECKOUT = { uses: 'actions/checkout@v4' };
const UNIT = job([CHECKOUT, 'npm ci', 'npm test']);
const PYTHON = { 'requirements.txt': 'pytest', 'tests/test_cart.py': '' };

const waiting = (files: Files) => planWith(files).leftOut.filter(({ role }) => role === 'tests');
const variants = (files: Files) =>
  planWith(files).leftOut.flatMap(({ role, text }) => (role === 'variant' ? text : []));

test('left-out tests wait only for the changes for which their workflow runs', () => {
  const browser = (paths: string[]) => ({
    on: { pull_request: { paths } },
    jobs: { pages: job([CHECKOUT, 'npx playwright test']) },
  });
  const parts = waiting({
    ...NPM_PROJECT,
    ...workflow({ unit: UNIT }),
    '.github/workflows/shop.yml': browser(['shop/**']),
    '.github/workflows/admin.yml': browser(['admin/**']),
  });
  const filesFor = (changed: string) => parts.filter((it) => concerns(it, [changed])).map(({ file }) => file);
  expect(filesFor('lib/cart.js')).toEqual([]);
  expect(filesFor('admin/page.js')).toEqual(['.github/workflows/admin.yml']);
});

test('tests on other systems are named, also with other options or through an action', () => {
  const others = {
    second: job([CHECKOUT, 'npx vitest run --exclude posix'], { 'runs-on': 'windows-latest' }),
    freebsd: job([CHECKOUT, { name: 'Test', uses: 'someone/virtual-machine@v1' }]),
  };
  const files = { ...NPM_PROJECT, ...workflow({ unit: UNIT, ...others }) };
  expect(waiting(files)).toEqual([]);
  expect(variants(files)).toEqual(['job second', 'someone/virtual-machine']);
  expect(waiting({ ...NPM_PROJECT, ...workflow({ second: others.second }) })).toHaveLength(1);
});

test('the same tests with a related server are named, and those with an unknown one wait', () => {
  const on = (image: string, port: number, password: string) =>
    job([CHECKOUT, 'npm ci', 'npm test'], {
      env: { DB: image },
      services: { db: { image, env: { MYSQL_ROOT_PASSWORD: password }, ports: [`${port}:${port}`] } },
    });
  const files = {
    ...NPM_PROJECT,
    ...workflow({ a: on('mysql', 3306, 'a'), b: on('mariadb', 3306, 'b'), c: on('firebird', 3050, 'c') }),
  };
  expect(variants(files)).toEqual(['job b']);
  expect(waiting(files).map(({ text }) => text)).toEqual(['job c']);
});

test('the name of a step makes no tests of a summary, or of a look at an image', () => {
  const gate = job([{ name: 'All tests pass', uses: 'someone/green@v1' }], { needs: ['unit'] });
  const image = (run: string) => job([CHECKOUT, { name: 'Test the image', run }]);
  const files = (jobs: object) => ({ ...NPM_PROJECT, ...workflow({ unit: UNIT, ...jobs }) });
  expect(waiting(files({ gate, image: image('docker images\ndocker inspect shop\n') }))).toEqual([]);
  expect(waiting(files({ image: image('docker run shop /probe') }))).toHaveLength(1);
});

test.each([
  ['pytest -x --tb short --cov shop -n auto tests/', 0],
  ['pytest tests/slow', 1],
  ['pytest -m live', 1],
])('`%s` in a container leaves %i parts waiting beside the detected check', (command, count) => {
  const files = { ...PYTHON, ...workflow({ test: job([CHECKOUT, `docker run shop ${command}`]) }) };
  expect(waiting(files)).toHaveLength(count);
});

test('tests that differ only in their output run once', () => {
  const jobs = {
    unit: job(['go test -json -p 1 ./...']),
    coverage: job(['go test -covermode atomic -coverprofile out.txt ./...']),
  };
  expect(planWith({ 'go.mod': 'module shop', ...workflow(jobs) }).checks).toHaveLength(1);
});

test('a job with eight test commands runs them all', () => {
  const steps = Array.from({ length: 8 }, (_, index) => `go test ./part${index}`);
  expect(planWith({ 'go.mod': 'module shop', ...workflow({ test: job(steps) }) }).checks).toHaveLength(8);
});

test('TOXENV tells linters and documentation from tests', () => {
  const step = { run: 'tox', env: { TOXENV: '${{ matrix.env }}' } };
  const matrix = { env: ['py312', 'flake8', 'docs'] };
  const plan = planWith({
    ...PYTHON,
    'tox.ini': '[testenv]\ncommands = pytest',
    ...workflow({ test: job(['pip install tox', step], { strategy: { matrix } }) }),
  });
  expect(plan.checks.map(({ name }) => name)).toEqual(['pytest']);
  expect(plan.leftOut.filter(({ role }) => role === 'tests')).toEqual([]);
});

test('a linter does not stand for the tests of a job without a known runner', () => {
  const steps = ['npm install --location=global grunt-cli', 'npm ci', 'grunt lint'];
  const plan = planWith({ ...NPM_PROJECT, ...workflow({ test: job(steps) }) });
  expect(plan.checks.map(({ name }) => name)).toEqual(['npm test']);
  expect(plan.install?.lines).toHaveLength(1);
});

test('the detected tests get the variables of a job whose servers run for an unknown command', () => {
  const plan = planWith({
    ...NPM_PROJECT,
    ...workflow({
      test: job(['npm ci', 'grunt all'], {
        env: { CACHE_URL: 'redis://localhost' },
        services: { cache: { image: 'redis', ports: ['6379:6379'] } },
      }),
    }),
  });
  expect(plan.services).toHaveLength(1);
  expect(plan.env).toEqual({ CACHE_URL: 'redis://localhost' });
});

test('tests in the checkout of another repository wait for CI, and nothing of their job runs', () => {
  const suite = job([
    CHECKOUT,
    { ...CHECKOUT, with: { repository: 'spec/suite', path: './suite' } },
    'cp adapter.js suite/',
    { run: 'npx mocha', 'working-directory': 'suite/client' },
  ]);
  const files = { ...NPM_PROJECT, ...workflow({ unit: UNIT, suite }) };
  expect(waiting(files)).toMatchObject([{ reason: 'download' }]);
  expect(JSON.stringify([planWith(files).setup, planWith(files).checks])).not.toMatch(/adapter|mocha/);
});

test.each([
  ['sh verify.sh && vitest run', 2],
  ['vitest run && node compare.js', 2],
  ['mkdir -p out && vitest run --coverage && npx lcov-summary out', 1],
])('the target `%s` and the plain tests make %i checks', (recipe, count) => {
  const files = { ...NPM_PROJECT, Makefile: `test-all:\n\t${recipe}\n`, 'verify.sh': 'test -f schema.txt' };
  const strategy = { matrix: { node: [22, 20] } };
  for (const jobs of [
    { unit: job(['npm test', 'make test-all']) },
    { unit: UNIT, all: job(['npm ci', 'make test-all']) },
    { unit: job(['npm test', { run: 'make test-all', if: 'matrix.node == 20' }], { strategy }) },
  ])
    expect(planWith({ ...files, ...workflow(jobs) }).checks).toHaveLength(count);
});

const PART = '${{ matrix.part }}';
test.each([
  [{ run: 'npm test --if-present', 'working-directory': `web/${PART}` }, 0],
  [`cd web/${PART} && npm test`, 0],
  [`npm test --workspace ${PART}`, 0],
  [`npm --prefix web/${PART} test`, 0],
  [`go test -race ./${PART}/...`, 0],
  [`pytest tests/${PART}`, 0],
  [{ run: 'npm run test:api', 'working-directory': `web/${PART}` }, 1],
  [`npm run test:${PART}`, 1],
  [`pytest -m ${PART}`, 1],
  [`go test -tags live ./${PART}/...`, 1],
  [`cargo test -p ${PART}`, 1],
])('with a computed matrix, %j leaves %i parts waiting beside the detected checks', (step, count) => {
  const strategy = { matrix: { part: '${{ fromJSON(needs.list.outputs.parts) }}' } };
  const files = {
    ...PYTHON,
    'go.mod': 'module shop',
    'package.json': { workspaces: ['web/*'] },
    'web/cart/package.json': { name: 'cart', scripts: { test: 'vitest run', 'test:api': 'mocha' } },
    ...workflow({ list: job([CHECKOUT]), test: job([CHECKOUT, step], { needs: 'list', strategy }) }),
  };
  expect(waiting(files)).toHaveLength(count);
  expect(planWith(files).checks.map(({ lines }) => lines?.[0]?.origin)).not.toContain('ci');
});

test.each([
  [
    [
      'jq .payload "${{ steps.attest.outputs.path }}" > /tmp/a.json',
      'test "$(jq -r .type /tmp/a.json)" = slsa',
    ],
    0,
  ],
  [['cosign tree shop --output-file tree.txt', 'grep -q slsa tree.txt'], 0],
  [['SUM="${{ steps.build.outputs.sum }}"\n[ "$SUM" = "$(cat SUM.txt)" ]'], 0],
  [['test -s provenance.json', 'docker push shop'], 0],
  [['test "$(jq -r .name package.json)" = shop', 'echo "${{ steps.a.outputs.b }}" > other.txt'], 1],
])('the steps %j make %i checks, because an assertion about a left-out part is none', (steps, count) => {
  const { checks } = planWith({
    ...NPM_PROJECT,
    ...workflow({ unit: UNIT, image: job([CHECKOUT, ...steps]) }),
  });
  expect(checks.filter(({ isExtra }) => isExtra)).toHaveLength(count);
});

test.each(['playwright-test ./test --runner tape', 'web-test-runner', 'wtr --coverage', 'testem ci'])(
  '%s needs a browser, and waits for CI',
  (script) => {
    const manifest = JSON.stringify({ scripts: { test: 'jest', 'test:pages': script } });
    const jobs = { unit: UNIT, pages: job([CHECKOUT, 'npm run test:pages']) };
    expect(waiting({ ...NPM_PROJECT, 'package.json': manifest, ...workflow(jobs) })).toMatchObject([
      { reason: 'browser' },
    ]);
  },
);
