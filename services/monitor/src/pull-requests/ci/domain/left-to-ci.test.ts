import { type work } from '@whoosh/contracts';
import { type Check, type CiJob } from '@whoosh/forge';
import { expect, test } from 'vitest';
import { judgeByCi } from './left-to-ci.ts';
import { alsoStartsTests, onlyStartsTests, startOfTests } from './test-start.ts';

type States = Readonly<Record<string, Check['state']>>;

function job(id: string, run: string, more: Partial<CiJob> & { folder?: string } = {}): CiJob {
  const steps = [{ name: '', run, uses: '', folder: more.folder ?? '' }];
  return { id, workflow: 'CI', title: id, isStarted: true, steps, ...more };
}

interface Case {
  readonly check?: Partial<work.CheckResult>;
  readonly jobs?: readonly CiJob[];
  readonly base?: States;
  readonly head?: States;
  readonly inherited?: boolean;
  readonly isOverdue?: boolean;
}

function judge({ check, jobs = [], base = {}, head = {}, inherited, isOverdue = true }: Case): string {
  const list = (states: States) =>
    Object.entries(states).map(([name, state]) => ({ name, job: name.replace(/ \(push\)$/, ''), state }));
  const failed = list(head)
    .filter(({ state }) => state === 'failed' && !inherited)
    .map(({ name }) => ({ name, description: '', url: '' }));
  const state =
    failed.length > 0 ? 'failure' : Object.values(head).includes('pending') ? 'pending' : 'success';
  const found = judgeByCi(
    { name: 'npm test', status: 'could_not_run', cause: 'setting', exit_code: 1, output: '', ...check },
    { ci: { state, failed }, onHead: list(head), onBase: list(base), jobs, isOverdue },
  );
  return found === undefined ? 'no CI' : [found.state, ...found.names].join(', ');
}

const JOBS = [job('lint', 'npm ci\nnpm run lint'), job('unit', 'npm ci && npm run test -- --coverage')];

test.each<[string, Case]>([
  ['passed, CI / unit', { head: { 'CI / unit': 'passed' } }],
  ['passed, CI / unit', { head: { 'CI / unit': 'passed', 'CI / unit (push)': 'skipped' } }],
  ['passed, CI / unit', { head: { 'CI / unit': 'passed', 'CI / lint': 'failed' }, inherited: true }],
  [
    'passed, CI / unit (20), CI / unit (22)',
    { head: { 'CI / unit (20)': 'passed', 'CI / unit (22)': 'passed' } },
  ],
  ['failed, CI / unit', { head: { 'CI / unit': 'failed' } }],
  ['awaited, CI / unit', { head: { 'CI / unit': 'pending' } }],
  ['awaited, CI / unit', { head: { 'CI / lint': 'passed' }, isOverdue: false }],
  ['not_passed, CI / unit', { head: { 'CI / lint': 'passed' }, base: { 'CI / lint': 'passed' } }],
  ['not_passed, CI / unit', { head: { 'CI / lint': 'passed', 'CI / unit': 'skipped' }, isOverdue: false }],
  ['not_passed, CI / unit', { head: { 'CI / unit': 'failed' }, inherited: true }],
  ['not_passed, CI / unit (22)', { head: { 'CI / unit (20)': 'passed', 'CI / unit (22)': 'skipped' } }],
  ['passed, ci/test', { head: { 'ci/test': 'passed' }, base: { 'ci/test': 'passed' } }],
  ['unrelated', { head: { 'size-bot': 'passed' }, base: { 'size-bot': 'passed' } }],
  ['no CI', {}],
])('with a job that runs the check, the verdict is "%s" for %j', (verdict, given) => {
  expect(judge({ jobs: JOBS, ...given })).toBe(verdict);
});

test.each<[string, Case]>([
  ['passed, jenkins', { base: { jenkins: 'passed' }, head: { jenkins: 'passed' } }],
  ['passed, a', { base: { a: 'failed', 'renovate/age': 'skipped' }, head: { a: 'passed' } }],
  ['not_passed, b', { base: { a: 'passed', b: 'passed' }, head: { a: 'passed' } }],
  ['not_passed, e2e', { base: { a: 'passed', e2e: 'skipped' }, head: { a: 'passed' } }],
  ['not_passed, tests', { base: { a: 'passed' }, head: { a: 'passed', tests: 'skipped' } }],
  ['awaited, a', { base: { a: 'passed' }, head: { other: 'passed' }, isOverdue: false }],
  ['unrelated', { head: { 'ci/test': 'passed' } }],
  ['unrelated', { base: { 'ci/lint': 'passed' }, head: { 'ci/lint': 'passed' } }],
  ['passed, ci/test', { head: { 'ci/test': 'passed' }, check: { cause: 'docker' } }],
  ['unrelated', { head: { 'ci/lint': 'passed' }, check: { cause: 'docker' } }],
])('without a known job, the verdict is "%s" for %j', (verdict, given) => {
  expect(judge(given)).toBe(verdict);
});

test.each([
  ['passed, CI / all', 'make ci'],
  ['unrelated', 'npm ci\nnpm run build'],
  ['unrelated', 'npm test || true'],
])('the verdict is "%s" when the only job runs %j', (verdict, run) => {
  const states = { 'CI / all': 'passed' } as const;
  expect(judge({ jobs: [job('all', run)], base: states, head: states })).toBe(verdict);
});

test.each<[string, string, CiJob]>([
  ['passed', 'pytest (api)', job('a', 'uv run pytest -v', { folder: './api' })],
  ['passed', 'go test ./... (api)', job('a', 'cd api\nCGO_ENABLED=1 go test -race ./...')],
  ['passed', 'job a (suite: api)', job('a', 'docker compose run tests')],
  ['unrelated', 'pytest (api)', job('a', 'pytest', { folder: 'worker' })],
  ['unrelated', 'pytest', job('a', 'pytest tests/unit')],
  ['unrelated', 'pytest', job('a', 'pytest --ignore=tests/db')],
])('the verdict is "%s" for the check %s, when only the head has a status', (state, name, only) => {
  expect(judge({ check: { name }, jobs: [only], head: { 'CI / a': 'passed' } }).split(',')[0]).toBe(state);
});

test('a job whose title is an expression does not get the statuses of other jobs', () => {
  const jobs = [job('lint', 'npm run lint'), job('unit', 'npm test', { title: '${{ matrix.os }}' })];
  expect(judge({ jobs, head: { 'CI / lint': 'passed' } })).toMatch(/^not_passed/);
  expect(judge({ jobs, head: { 'CI / linux': 'passed' } })).toBe('passed, CI / linux');
});

const manifest = (scripts: object, more: object = {}) =>
  JSON.stringify({ scripts: { test: 'npm run unit', unit: 'vitest', ...scripts }, ...more });
const PROJECT = '[project]\ndependencies = ["a"]\n[tool.pytest.ini_options]\naddopts = "-q"\n';

test.each<[boolean, string, string?, string?]>([
  [true, '.gitea/workflows/ci.yml'],
  [true, 'Jenkinsfile'],
  [true, 'web/jest.config.js'],
  [true, 'dev/all.sh'],
  [true, 'scripts/test.sh'],
  [false, 'src/fee.js'],
  [false, 'test/fee.test.js'],
  [true, 'package.json', manifest({}), manifest({ unit: 'true' })],
  [true, 'package.json', manifest({}), manifest({ pretest: 'rm test/db.js' })],
  [true, 'package.json', manifest({}), manifest({}, { jest: { testMatch: [] } })],
  [false, 'package.json', manifest({}), manifest({ start: 'node .' }, { dependencies: { a: '1' } })],
  [true, 'pyproject.toml', PROJECT, PROJECT.replace('-q', '--co')],
  [false, 'pyproject.toml', PROJECT, PROJECT.replace('"a"', '"b"')],
  [true, 'Makefile', 'all:\n\t./run\n', 'all:\n\t-./run\n'],
  [true, 'tests/conftest.py', '', 'collect_ignore = ["test_db.py"]'],
  [false, 'tests/conftest.py', '', '@pytest.fixture\ndef user(): pass'],
])('it is %s that an edit of %s changes how tests are started (%#)', (isEdit, path, before, after) => {
  const jobs = [...JOBS, job('all', 'bash ./dev/all.sh')];
  const differs = startOfTests(path, before, jobs) !== startOfTests(path, after, jobs);
  expect(onlyStartsTests(path, jobs) || (alsoStartsTests(path) && differs)).toBe(isEdit);
});
