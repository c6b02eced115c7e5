import { describe, expect, test } from 'vitest';
import { job, translate, workflow } from '../../../testing/translate.ts';

const ofSteps = (steps: readonly (string | object)[], more = {}) =>
  translate(workflow({ test: job(steps, more) }));
const extras = (...given: Parameters<typeof ofSteps>) =>
  ofSteps(...given).plan?.checks.flatMap(({ run, isExtra }) => (isExtra ? run : []));

test.each([
  [{ if: "steps.api.outcome == 'failure'", run: 'exit 1' }, true],
  [
    {
      if: "${{ always() && (steps.a.outcome != 'success' || steps.api.outcome != 'success') }}",
      run: 'false',
    },
    true,
  ],
  [
    {
      if: "contains(steps.*.outcome, 'failure')",
      uses: 'actions/github-script@v7',
      with: { script: 'core.setFailed()' },
    },
    true,
  ],
  [{ run: 'test "$R" = success', env: { R: '${{ steps.api.outcome }}' } }, true],
  [{ if: "steps.api.outcome == 'failure'", run: 'pytest api' }, true],
  [{ if: "steps.api.outcome == 'failure'", run: 'cat log' }, false],
  [{ if: "steps.api.outcome == 'success'", run: 'exit 1' }, false],
  [{ if: "steps.api.conclusion == 'failure'", run: 'exit 1' }, false],
  [{ if: "steps.other.outcome == 'failure'", run: 'exit 1' }, false],
])('whether %j makes tests count that may fail: %s', (later, counts) => {
  const steps = ['pytest unit', { id: 'api', run: 'pytest api', 'continue-on-error': true }, later];
  expect(extras(steps)).toEqual(counts ? ['pytest api'] : []);
});

describe('after the tests', () => {
  test.each([
    'npm run build',
    'yarn build:web',
    'npx vite build',
    'npx webpack',
    'python -m build',
    'go build ./...',
    './scripts/build.sh',
    'mvn package -DskipTests',
  ])('%s is a check, without an unknown command before it', (build) => {
    expect(extras(['pytest', './send-results', 'mkdir out', build])).toEqual([`mkdir out && ${build}`]);
  });

  test.each([
    'mkdir build',
    'zip -r a.zip build',
    'docker build .',
    'cargo build --release',
    { run: 'make build', 'continue-on-error': true },
  ])('%j is only named', (step) => {
    const { plan, leftOut } = ofSteps(['pytest', step]);
    expect([plan?.checks.length, leftOut.length]).toEqual([1, 1]);
  });
});

describe('a matrix', () => {
  const VALUE = '${{ matrix.v }}';
  const of = (v: unknown[]) => ({ strategy: { matrix: { python: ['3.12', '3.13'], v } } });

  test.each([
    [[`pytest ${VALUE}`], ['unit', 'e2e'], ['pytest e2e']],
    [[{ run: 'pytest', env: { FAST: VALUE } }], [1, 0], ['export FAST=0 && pytest']],
    [[`DB=${VALUE} pytest`], ['file', 'memory'], ['DB=memory pytest']],
    [[{ run: 'mkdir b', if: "matrix.v == 'b'" }, `pytest ${VALUE}`], ['a', 'b'], ['mkdir b && pytest b']],
    [[`tox -e ${VALUE}`], ['py312', 'py313', 'pypy3'], []],
    [[{ run: 'pytest', env: { V: VALUE } }], [20, 22, 'lts/*', 'django>=5.1', 'stable'], []],
    [[`pytest ${VALUE}`], ['', '--cov'], []],
    [[`npx jest --shard=${VALUE}`], ['1/2', '2/2'], []],
  ])('of %j with %j adds %j', (steps, values, expected) => {
    expect(extras(steps, of(values))).toEqual(expected);
  });

  test.each([
    [[], ['a', 'b', 'c', 'd', 'e']],
    [[`pip install ${VALUE}`], ['a', 'e']],
  ])('names the entry that does not fit after %j', (steps, values) => {
    const { leftOut } = ofSteps([...steps, `pytest ${VALUE}`], of(values));
    expect(leftOut.filter(({ reason }) => reason === 'matrix_entry')).toMatchObject([
      { text: 'job test (v: e)' },
    ]);
  });

  test('of folders prepares each one, also through a reusable workflow', () => {
    const { plan } = translate({
      ...workflow({ call: { uses: './.github/workflows/b.yml', with: { v: VALUE }, ...of(['a', 'b']) } }),
      '.github/workflows/b.yml': {
        on: 'workflow_call',
        jobs: { test: job(['cd ${{ inputs.v }}\nmkdir data\npytest']) },
      },
    });
    expect(plan?.checks.map(({ name }) => name)).toEqual(['pytest (a)', 'pytest (b)']);
    expect(plan?.setup?.run).toContain('cd b && mkdir data');
  });
});

test('each further job or entry with servers begins with the data of the setup', () => {
  const services = { db: { image: 'postgres:16' } };
  const { plan } = translate(
    workflow({
      one: job(['pytest ${{ matrix.suite }}'], { services, strategy: { matrix: { suite: ['a', 'b'] } } }),
      two: job(['ruff check', 'pytest c', 'pytest d'], { services }),
      plain: job(['pytest e']),
    }),
  );
  expect(plan?.checks.filter((it) => it.resetsServers).map(({ run }) => run)).toEqual([
    'pytest c',
    'pytest b',
  ]);
});

test('the entries of a matrix that run the same check are described once', () => {
  const matrix = {
    include: [
      { name: '3.14', tox: 'py314' },
      { name: 'lowest', tox: 'py310-lowest' },
      { name: '3.14-libdev', tox: 'py314-libdev' },
    ],
  };
  const { plan } = ofSteps(['tox -e${{ matrix.tox }}'], { strategy: { matrix } });
  const sentences = plan?.recognised.filter((it) => it.startsWith('The job')) ?? [];
  expect(sentences.join()).toContain('py314-libdev');
  expect(sentences).toEqual([...new Set(sentences)]);
});
