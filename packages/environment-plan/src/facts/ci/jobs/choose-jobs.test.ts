import { describe, expect, test } from 'vitest';
import { type Files } from '../../../testing/plan-of.ts';
import { job, translate, type Translation, workflow } from '../../../testing/translate.ts';

const CHECKOUT = { uses: 'actions/checkout@v4' };
const beside = (jobs: object, files: Files = {}) =>
  translate({ ...files, ...workflow({ unit: job(['pytest']), ...jobs }) });
const runs = ({ plan }: Translation) => plan?.checks.map(({ run }) => run);
const roles = ({ leftOut }: Translation) => [...new Set(leftOut.flatMap(({ role }) => role ?? []))];

test.each([
  ['pytest api --key ${{ secrets.KEY }}', ['tests']],
  ['sudo pytest api', ['tests']],
  [{ run: 'pytest api', if: "vars.API == 'on'" }, ['tests']],
  [{ run: 'pytest api', shell: 'pwsh' }, ['tests']],
  [{ name: 'API tests', run: 'import api', shell: 'python' }, ['tests']],
  [{ uses: 'cypress-io/github-action@v6' }, ['tests']],
  ['docker compose run web pytest api', ['tests']],
  ['docker compose run web pytest', ['variant']],
  ['docker build .', ['build']],
  ['cargo build --release', ['build']],
  [{ uses: 'docker/build-push-action@v6' }, ['build']],
  [{ uses: 'acme/frobnicate@v1' }, ['lint']],
  ['frobnicate', ['lint']],
  [{ run: 'pytest api', if: "vars.API == 'on' && github.ref_type == 'tag'" }, []],
  [{ run: 'docker run app pytest api', 'continue-on-error': true }, []],
  [{ name: 'Test report', uses: 'dorny/test-reporter@v1' }, []],
  ['coverage xml', []],
])('%j is left out as %j, after the tests or in a job of its own', (step, expected) => {
  for (const translation of [
    beside({ unit: job(['pytest', step]) }),
    beside({ other: job([CHECKOUT, step]) }),
  ])
    expect([runs(translation), roles(translation)]).toEqual([['pytest'], expected]);
});

test.each([
  [job(['pytest'], { 'runs-on': 'windows-latest' }), ['variant']],
  [job(['pytest registry'], { 'runs-on': 'windows-latest' }), ['tests']],
  [job(['pytest'], { container: 'python:3.9' }), ['variant']],
  [job(['pip install django==4.2', 'pytest']), ['variant']],
  [job(['pytest api'], { environment: 'staging' }), ['tests']],
  [job(['pytest api'], { services: { queue: { image: 'kafka' } } }), ['tests']],
  [
    job(['pytest ${{ matrix.suite }}'], { strategy: { matrix: '${{ fromJSON(needs.list.outputs.all) }}' } }),
    ['tests'],
  ],
  [{ uses: 'acme/ci/.github/workflows/e2e.yml@v1' }, ['tests']],
  [job([{ uses: 'actions/labeler@v5' }]), []],
])('the job %j is left out as %j', (other, expected) => {
  const translation = beside({ other });
  expect([runs(translation), roles(translation)]).toEqual([['pytest'], expected]);
});

test.each([
  [
    { image: 'python', commands: ['pytest api'], when: { evaluate: 'CI_PREV_PIPELINE_STATUS == "success"' } },
    ['tests'],
  ],
  [{ image: 'woodpeckerci/plugin-prettier' }, ['lint']],
  [{ image: 'python:3.9', commands: ['pytest'] }, ['variant']],
  [{ image: 'plugins/slack' }, []],
])('the step %j of a pipeline is left out as %j', (step, expected) => {
  expect(
    roles(
      translate({ '.woodpecker.yml': { steps: [{ image: 'python:3.13', commands: ['pytest'] }, step] } }),
    ),
  ).toEqual(expected);
});

test.each([
  [['release-*', 'hotfix/**'], 1],
  [['release'], 2],
  [['main', 'release/*'], 2],
])('with a further workflow for pushes to %j, the plan has %i checks', (branches, count) => {
  const other = { on: { push: { branches } }, jobs: { api: job(['pytest api']) } };
  expect(runs(beside({}, { '.github/workflows/other.yml': other }))).toHaveLength(count);
});

test('nothing waits for tests that CI runs only after the merge', () => {
  const later = { on: { push: { branches: ['main'] } }, jobs: { e2e: job(['npx playwright test']) } };
  expect(roles(beside({}, { '.github/workflows/main.yml': later }))).toEqual([]);
});

test.each([
  [job(['make build']), 'make build'],
  [job(['pytest'], { env: { TZ: 'Asia/Tokyo' } }), 'export TZ=Asia/Tokyo && pytest'],
  [job(['pytest --cov-fail-under=90']), 'pytest --cov-fail-under=90'],
  [job([{ run: 'pytest api', if: "github.event_name == 'push'" }]), 'pytest api'],
  [job(['./validate-schema']), './validate-schema'],
  [job(['log=$(pytest api)\necho "$log"']), 'pytest api'],
  [job(['pytest api || touch failed']), 'pytest api'],
])('the job %j adds a check', (other, run) => {
  expect(runs(beside({ other }))).toEqual(['pytest', run]);
});

test('a pipeline beside the workflows adds its tests', () => {
  expect(runs(beside({}, { '.drone.yml': { steps: [{ commands: ['pytest', 'pytest api'] }] } }))).toEqual([
    'pytest',
    'pytest api',
  ]);
});

test('tests get neither the variables nor the settings of another job', () => {
  const translation = beside({
    unit: job(['cp a .env', 'pytest'], { env: { FAST: 1 } }),
    other: job(['cp b .env', 'pytest']),
  });
  expect(runs(translation)).toEqual(['cp a .env && pytest', 'unset FAST && cp b .env && pytest']);
});

describe('two servers on one port', () => {
  const using = (image: string, POSTGRES_DB: string, steps: string[], env = {}) =>
    job(steps, { env, services: { db: { image, env: { POSTGRES_DB }, ports: ['5432:5432'] } } });
  const unit = using('postgres:16', 'a', ['./migrate', 'pytest']);

  test.each([
    ['postgres:13', 'a', './migrate', 'postgres://localhost:5432/a'],
    ['postgres:16', 'b', './migrate', 'postgresql://app:pw@db/b'],
    ['postgres:16', 'a', './seed', 'port=5432'],
  ])('%s with the database %s and %s moves, when its job has %s', (image, database, setup, URL) => {
    const { plan } = beside({ unit, other: using(image, database, [setup, 'pytest api'], { URL }) });
    expect(plan?.services.map(({ server }) => server)).toMatchObject([
      { port: 5432 },
      { server: image, database, port: 5433 },
    ]);
    const moved = { env: { URL: expect.stringContaining('5433') } };
    expect([plan?.setup?.lines?.[1], plan?.checks[1]?.lines?.[0]]).toMatchObject([moved, moved]);
  });

  test.each([
    ['postgres:13', 'a', 'variant'],
    ['postgres:16', 'b', 'tests'],
  ])(
    '%s with the database %s is left out as %s, when its job does not name the port',
    (image, database, role) => {
      expect(roles(beside({ unit, other: using(image, database, ['pytest api']) }))).toEqual([role]);
    },
  );
});

describe('beside an earlier job with one version', () => {
  const python = (version: string) => ({
    uses: 'actions/setup-python@v6',
    with: { 'python-version': version },
  });
  const jobs = (versions: string[]) =>
    workflow({
      api: job([python('3.15'), 'pytest api']),
      unit: job([python('${{ matrix.v }}'), 'python${{ matrix.v }} -m pytest unit'], {
        strategy: { matrix: { v: versions } },
      }),
    });

  test('a matrix takes the entry with that version, because no other one is installed', () => {
    const translation = translate(jobs(['3.12', '3.13', '3.15']));
    expect(runs(translation)).toEqual(['pytest api', 'python3.15 -m pytest unit']);
    expect(JSON.stringify(translation.plan?.tools)).toContain('python=3.15');
  });

  test.each([
    ['python3.10 -m pytest api', []],
    ['make test-py310', []],
    ['python3.10 -m pytest web', ['python3.10 -m pytest web']],
    ['DB=mysql make test-py310', ['DB=mysql make test-py310']],
    ['pytest api/v2', ['pytest api/v2']],
  ])('a job for another version with %s adds the checks %j', (command, added) => {
    const usual = ['python3.15 -m pytest api', 'make test-py315', 'pytest api/v1'];
    const translation = translate(
      workflow({ api: job([python('3.15'), ...usual]), old: job([python('3.10'), command]) }),
    );
    expect(runs(translation)).toEqual([...usual, ...added]);
    expect(roles(translation)).toEqual(added.length > 0 ? [] : ['variant']);
  });

  test('a matrix without that version keeps its usual entry', () => {
    expect(runs(translate(jobs(['3.13', '3.14'])))).toEqual(['pytest api', 'python3.13 -m pytest unit']);
  });
});

test.each([
  [job(['pytest'], { 'runs-on': 'windows-latest' }), true],
  [
    job(['pytest api'], { 'runs-on': '${{ matrix.os }}', strategy: { matrix: { os: ['ubuntu', 'macos'] } } }),
    true,
  ],
  [job(['pytest api'], { strategy: { matrix: { python: ['3.12', '3.13'] } } }), false],
  [job(['make dist'], { 'runs-on': 'windows-latest' }), false],
])('with the job %j, CI has tests on another system: %s', (other, expected) => {
  expect(beside({ other }).leftOut.some(({ isOtherSystem }) => isOtherSystem)).toBe(expected);
});

test.each([
  ['tox -e py313-bench-core -- --benchmark-json core.json', false],
  ['tox -e py313-bench,py313', true],
  ['tox -e py313-workbench', true],
  ['make test-benchmark-parser', true],
])('in a job of its own, %s runs as a check: %s', (command, isCheck) => {
  expect(runs(beside({ speed: job([CHECKOUT, command]) }))).toHaveLength(isCheck ? 2 : 1);
});

test.each([
  ['git clone https://git.example/shop/plugins.git', 'plugins'],
  ['git clone git@git.example:shop/plugins.git', 'plugins'],
  ['git clone --depth 1 -b main https://git.example/shop/plugins other && pip install ./other', 'other'],
])('the tests in the folder of `%s` wait for CI, and their job installs nothing', (clone, folder) => {
  const translation = beside({ plugins: job([clone, `pip install -e ${folder}`, `cd ${folder}; pytest`]) });
  expect([runs(translation), roles(translation)]).toEqual([['pytest'], ['tests']]);
  expect(translation.plan?.install?.run ?? '').not.toContain(folder);
});

test('a job that only lists tests has no check', () => {
  expect(runs(beside({ targets: job([CHECKOUT, "go test -list '^Fuzz' ./..."]) }))).toEqual(['pytest']);
});

test('a Go package whose name ends like an option has tests', () => {
  expect(runs(beside({ api: job([CHECKOUT, 'go test ./todo-list/...']) }))).toHaveLength(2);
});
