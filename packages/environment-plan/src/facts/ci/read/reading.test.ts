import { expect, test } from 'vitest';
import { CI_FILE, job, translate, workflow } from '../../../testing/translate.ts';

const ofSteps = (steps: readonly (string | object)[], files = {}) =>
  translate({ ...files, ...workflow({ test: job(steps) }) });

test.each([
  [['if make data; then echo A=1 >> $GITHUB_ENV; fi', 'pytest'], /^the variables of if/],
  [['echo "A<<END" >> $GITHUB_ENV', 'pytest'], /^the variables of echo/],
  [['echo A=$(pwd) >> $GITHUB_ENV', { run: 'pytest', env: { B: '${{ env.A }}/b' } }], /^variable B/],
])('a variable that cannot be followed is named: %j', (steps, text) => {
  expect(ofSteps(steps).leftOut).toMatchObject([{ text: expect.stringMatching(text) }]);
});

test.each([
  ['.gitea/workflows/tests/ci.yml', 'pytest new', 'pytest new', 'other_folder'],
  ['.forgejo/workflows/ci.yml', 'pytest new', 'pytest new', 'other_folder'],
  ['.gitea/workflows/ship.yml', 'npm publish', undefined, 'other_folder'],
])('beside the folder of GitHub, %s with `%s` gives `%s`', (file, step, run, reason) => {
  const translation = ofSteps(['pytest old'], { [file]: { on: 'push', jobs: { ci: job([step]) } } });
  expect([translation.plan?.checks[0]?.run, translation.leftOut[0]?.reason]).toEqual([run, reason]);
});

test('inputs and variables stay as they are typed, and conditions keep their type', () => {
  const { plan } = translate({
    [CI_FILE]: `on: push
env: {DEBUG: False, PIN: 012345, SIZE: 1e3, ID: 12345678901234567890}
jobs:
  test:
    steps:
      - {uses: actions/setup-python@v5, with: {python-version: 3.10}}
      - {run: pytest, if: True, continue-on-error: False}`,
  });
  expect(plan?.tools[0]?.spec).toBe('python=3.10');
  expect(plan?.env).toEqual({ DEBUG: 'False', PIN: '012345', SIZE: '1e3', ID: '12345678901234567890' });
});

test.each([
  ['on: push\njobs:\n\ttest: 1', /^line 3: Tabs/],
  ['on: push\non: push', /^line 2: Map keys must be unique/],
  ['on: push\njobs:\n  a:\n    runs-on: &a [*a]', /^line 4: The alias \*a refers to itself/],
  ['on: *none', /^line 1: The alias \*none has no anchor/],
])('the workflow or Compose file %j is named with line and cause', (source, text) => {
  const named = (file: string) => [{ file, text: expect.stringMatching(text), reason: 'invalid' }];
  expect(translate({ [CI_FILE]: source }).leftOut).toEqual(named(CI_FILE));
  expect(ofSteps(['docker compose up -d', 'pytest'], { 'compose.yml': source }).leftOut).toEqual(
    named('compose.yml'),
  );
});

test('the long form of env_file is read, and what is not followed is named', () => {
  const db = { image: 'postgres:16', env_file: [{ path: 'db.env' }], extends: 'base' };
  const { plan, leftOut } = ofSteps(['docker compose up -d', 'pytest'], {
    'compose.yml': { include: ['more.yml'], services: { db } },
    'db.env': 'POSTGRES_USER=shop',
  });
  expect(plan?.services[0]?.server?.user).toBe('shop');
  expect(leftOut.map(({ text }) => text)).toEqual(['include', 'extends of service db']);
});

test.each([
  'git clone http://gitea:3000/acme/shop .\ngit checkout ${{ github.sha }}',
  'git init\ngit remote add origin $URL\ngit fetch origin\ngit checkout FETCH_HEAD',
  'curl -LO https://example.com/tool-1.tar.gz\ntar xf tool-1.tar.gz',
])('nothing of %j stays in the setup', (script) => {
  expect(ofSteps([script, 'mkdir data', 'pytest']).plan?.setup?.run).toBe('mkdir data');
});
