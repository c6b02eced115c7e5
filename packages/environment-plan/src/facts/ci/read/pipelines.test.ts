import { expect, test } from 'vitest';
import { job, translate, type Translation, workflow } from '../../../testing/translate.ts';

const TESTS = { name: 'unit', image: 'python', commands: ['pytest'] };
const of = (steps: unknown, more = {}) => translate({ '.woodpecker.yml': { steps, ...more } });
const runs = ({ plan }: Translation) => plan?.checks.map(({ run }) => run);
const reasons = ({ leftOut }: Translation) =>
  Object.fromEntries(leftOut.map(({ text, reason }) => [text, reason]));

test('Woodpecker gives tools, servers, variables, steps and a check for each suite', () => {
  const translation = translate({
    '.woodpecker/test.yaml': `
variables:
  - &prepare [mkdir data]
matrix: {PYTHON: [3.9, 3.10], SUITE: [unit, api]}
services:
  db: {image: 'postgres:16', ports: [5432], environment: [POSTGRES_PASSWORD=a=b]}
steps:
  test:
    image: python:\${PYTHON}-slim
    depends_on: prepare
    directory: api
    environment: {DEBUG: False, DATA: '\${CI_WORKSPACE}/data'}
    commands: pytest \${SUITE} $\${DATA} \${LEVEL=-q}
  prepare:
    image: python:\${PYTHON}
    commands:
      - <<: *prepare
      - touch data/a`,
  });
  expect(translation.plan).toMatchObject({
    services: [{ server: { server: 'postgres:16', password: 'a=b', host: 'db', port: 5432 } }],
    env: { DEBUG: 'False', DATA: '{checkout}/data', SUITE: 'unit' },
    setup: { run: 'mkdir data && touch data/a' },
  });
  expect(translation.plan?.tools[0]?.spec).toBe('python=3.10');
  expect(runs(translation)).toEqual([
    'cd api && pytest unit ${DATA} -q',
    'export SUITE=api && cd api && pytest api ${DATA} -q',
  ]);
});

test('Drone gives each pipeline that runs on Linux for a change', () => {
  const pipeline = (name: string, more: object) => ({ kind: 'pipeline', name, steps: [TESTS], ...more });
  const documents = [
    { kind: 'secret', name: 'token', data: 'abc' },
    pipeline('windows', { platform: { os: 'windows' } }),
    pipeline('remote', { type: 'ssh' }),
    pipeline('tags', { trigger: { ref: ['refs/tags/*'] } }),
    pipeline('deploy', {}),
    pipeline('default', {
      trigger: { branch: ['master'], event: ['push'] },
      environment: { STAGE: 'test' },
      steps: [{ name: 'cache', image: 'redis:7', detach: true }, TESTS],
    }),
  ];
  const translation = translate({
    '.drone.yml': documents.map((it) => `---\r\n${JSON.stringify(it)}\r\n`).join(''),
  });
  expect(translation.plan).toMatchObject({
    env: { STAGE: 'test' },
    services: [{ name: 'cache' }],
    checks: [{ run: 'pytest' }],
  });
  expect(reasons(translation)).toEqual({
    'job windows': 'machine',
    'job remote': 'machine',
    'job tags': 'condition',
    'job deploy': 'publishes',
  });
});

test.each([
  [{ event: ['push', 'tag'] }, true],
  [[{ event: 'tag' }, { event: 'pull_request', path: 'src/*' }], true],
  [{ branch: 'main' }, true],
  [{ event: 'pull_request', branch: '${CI_REPO_DEFAULT_BRANCH}' }, true],
  [{ status: ['success', 'failure'] }, true],
  [{ event: 'push', branch: 'main' }, true],
  [{ event: { exclude: ['push', 'pull_request'] } }, false],
  [{ branch: { include: ['release/*'] } }, false],
  [{ status: 'failure' }, false],
  [{ target: 'production' }, false],
  [{ cron: ['nightly'] }, false],
  [{ platform: 'linux/arm*' }, false],
  [{ matrix: { A: 1 } }, false],
  [{ evaluate: 'A == "1"' }, false],
  [{ evaluate: 'SKIP != "true"' }, true],
])('whether a step runs with %j: %s', (when, isRun) => {
  expect(of([{ ...TESTS, when }]).plan !== undefined).toBe(isRun);
});

test.each([
  [{ commands: ['mkdir dist', 'npm publish'] }, 'publishes'],
  [{ name: 'deploy-preview', commands: ['./ship'] }, 'publishes'],
  [{ image: 'plugins/s3', settings: { bucket: 'a' } }, 'plugin'],
  [{ commands: ['login $$KEY'], environment: { KEY: { from_secret: 'key' } } }, 'secret'],
  [{ commands: ['login $KEY'], secrets: ['key'] }, 'secret'],
  [{ commands: ['touch ${CI_COMMIT_AUTHOR}'] }, 'expression'],
  [{ commands: ['pytest slow'], failure: 'ignore' }, 'optional'],
])('the tests run without the step %j', (step, reason) => {
  const translation = of([step, TESTS]);
  expect([runs(translation), translation.plan?.setup, translation.plan?.env]).toEqual([
    ['pytest'],
    undefined,
    {},
  ]);
  expect(new Set(Object.values(reasons(translation)))).toEqual(new Set([reason]));
});

test.each([
  [7],
  [[null, 7, { commands: [{ a: 1 }], environment: [null], when: 3 }]],
  [{ a: { depends_on: 'a' } }],
])('the odd steps %j are named', (steps) => {
  expect(reasons(of(steps, { services: [null], matrix: { include: [null] } }))).toHaveProperty(
    'job woodpecker',
  );
});

test('the files of any other CI are named', () => {
  const unread = ['.gitlab-ci.yml', '.circleci/config.yml', 'Jenkinsfile', '.drone.star'];
  const { leftOut } = translate({
    ...Object.fromEntries(unread.map((file) => [file, ''])),
    '.drone.yml': { steps: [TESTS] },
    ...workflow({ test: job(['pytest']) }),
  });
  expect(leftOut).toMatchObject([
    ...unread.map((file) => ({ file, reason: 'other_ci' })),
    { file: '.drone.yml', reason: 'repeated' },
  ]);
});

test.each([
  ['CI_PIPELINE_EVENT == "cron"', 'condition'],
  ['CI_PIPELINE_EVENT in ["cron", "manual"] or NIGHTLY == "true"', 'condition'],
  ["CI_COMMIT_MESSAGE contains '[slow]'", 'condition'],
  ['CI_COMMIT_BRANCH startsWith "release/"', 'condition'],
  ['CI_PREV_PIPELINE_STATUS == "success"', 'expression'],
  ['CI_COMMIT_AUTHOR != "renovate"', undefined],
  ['CI_PIPELINE_EVENT != "cron" && CI_REPO == "acme/shop"', undefined],
  ['CI_PIPELINE_EVENT not in ["tag"] and not (CI_COMMIT_MESSAGE contains "it\'s a draft")', undefined],
  ['CI_PIPELINE_EVENT == "push" && CI_COMMIT_BRANCH == CI_REPO_DEFAULT_BRANCH', undefined],
])('a pipeline with `evaluate: %s` is left out for the reason %s', (evaluate, reason) => {
  const translation = of([TESTS], { when: [{ evaluate }] });
  expect(runs(translation)).toEqual(reason ? undefined : ['pytest']);
  expect(translation.leftOut.map((it) => [it.reason, it.role])).toEqual(
    reason ? [[reason, reason === 'expression' ? 'tests' : undefined]] : [],
  );
});

test.each([{}, { event: 'push' }, { event: 'push', branch: 'master' }])(
  'with %j, the steps for the default branch count up to its tests',
  (when) => {
    const onMaster = (name: string, commands: string[]) => ({
      name,
      image: 'python',
      commands,
      when: { event: 'push', branch: 'master' },
    });
    const translation = of(
      [onMaster('data', ['mkdir data']), onMaster('unit', ['pytest']), onMaster('last', ['./ship'])],
      { when },
    );
    expect([translation.plan?.setup?.run, runs(translation)]).toEqual(['mkdir data', ['pytest']]);
    expect(reasons(translation)).toEqual({ 'step last': 'condition' });
  },
);

test('the tests of a pipeline for the default branch do not run beside its tests for a change', () => {
  const slow = {
    name: 'slow',
    image: 'python',
    commands: ['pytest slow'],
    when: { event: 'push', branch: 'main' },
  };
  expect(runs(of([TESTS, slow]))).toEqual(['pytest']);
});

test.each([
  [{ base: '/go', path: 'src/shop' }, '/go/src/shop'],
  [{ base: '/app', path: '.' }, '/app'],
  [{ path: '/srv/shop' }, '/srv/shop'],
  [undefined, '/woodpecker/src/git.example.com/acme/shop'],
  [undefined, '/drone/src'],
])('with the workspace %j, %s is the checkout', (workspace, root) => {
  const environment = { DATA: `${root}/data`, URL: `http://localhost${root}` };
  const { plan } = of([{ ...TESTS, environment, directory: `${root}/api` }], { workspace });
  expect(plan?.env).toMatchObject({ ...environment, DATA: '{checkout}/data' });
  expect(plan?.checks[0]?.run).toBe('cd api && pytest');
});

test.each(['steps', 'services'])(
  'an application among the %s starts in the setup, and its name leads to localhost',
  (key) => {
    const app = {
      name: 'app',
      image: 'python',
      detach: true,
      commands: ['mkdir data', 'python serve.py # stays'],
    };
    const tests = { ...TESTS, environment: { URL: 'http://app:8000/app', API_HOST: 'app', NAME: 'app' } };
    const { plan, leftOut } = key === 'steps' ? of([app, tests]) : of([tests], { services: [app] });
    expect(plan?.setup?.lines?.map(({ text }) => text)).toEqual([
      'mkdir data',
      '{ python serve.py & }',
      expect.stringContaining('/dev/tcp/localhost/8000'),
    ]);
    expect([plan?.env, leftOut]).toEqual([
      { URL: 'http://localhost:8000/app', API_HOST: 'localhost', NAME: 'app' },
      [],
    ]);
  },
);
