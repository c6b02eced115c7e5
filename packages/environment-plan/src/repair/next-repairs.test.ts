import { describe, expect, test } from 'vitest';
import { type EnvironmentPlan, type StepFailure } from '../plan/plan.ts';
import { type Files, NPM_PROJECT, planOf, planWith } from '../testing/plan-of.ts';
import { job, workflow } from '../testing/translate.ts';
import { MANIFESTS_ONLY } from './choices.ts';
import { nextRepairs } from './next-repairs.ts';

const PYTHON = { 'requirements.txt': 'flask', 'test_a.py': '' };
const ci = (steps: readonly (string | object)[], more = {}) => workflow({ test: job(steps, more) });
const waiting = ({ leftOut }: EnvironmentPlan) =>
  leftOut.flatMap(({ role, text }) => (role === 'tests' ? text : []));

/** Applies the best candidate for each failure in turn. The default is a failure of the first check. */
function repaired(files: Files, ...failures: Partial<StepFailure>[]): EnvironmentPlan {
  const repairs: string[] = [];
  return failures.reduce((plan: EnvironmentPlan, { stage = 'checks', ...rest }) => {
    const name = stage === 'checks' ? plan.checks[0]?.name : undefined;
    repairs.push(nextRepairs(plan, { stage, name, output: '', ...rest })[0]?.id ?? 'none');
    return planWith(files, { repairs });
  }, planWith(files));
}

describe('versions', () => {
  const steps = [
    { uses: 'actions/setup-python@v5', with: { 'python-version': '${{ matrix.v }}' } },
    'pip install -r requirements.txt',
  ];
  const of = (run: string) => ({
    ...PYTHON,
    ...ci([...steps, run], { strategy: { matrix: { v: ['3.11', '3.13', '3.15'] } } }),
  });

  test("a version with wheels is installed, unless the machine has another one of the matrix's", () => {
    const { tools, sources } = planWith(of('pytest'));
    expect([tools[0]?.spec, sources?.[0]?.text]).toEqual(['python=3.13', 'python=3.13 or python=3.11']);
  });

  test('a failed build of a package leads to the next entry, with its commands', () => {
    const { tools, checks, repairs } = repaired(of('python${{ matrix.v }} -m pytest'), {
      stage: 'install',
      output: 'Failed to build lxml',
    });
    expect([tools[0]?.spec, checks[0]?.run]).toEqual(['python=3.11', 'python3.11 -m pytest']);
    expect(repairs).toMatchObject([{ from: 'python=3.13', to: 'python=3.11' }]);
  });

  test('the last candidate is the version of the manifests, and it replaces the earlier ones', () => {
    const failure = { stage: 'tools' } as const;
    const { tools, repairs } = repaired(of('pytest'), failure, failure, failure);
    expect([tools, repairs.length]).toEqual([planOf(PYTHON).tools, 1]);
  });
});

describe('lines', () => {
  const files = { ...NPM_PROJECT, ...ci(['msgfmt de.po', 'npm run build', 'npm ci', 'npm test']) };

  test('the setup goes on without the line that has failed, and names it', () => {
    const { setup, leftOut } = repaired(files, { stage: 'setup', line: 0 });
    expect(setup?.run).toMatch(/^npm run build/);
    expect(leftOut).toMatchObject([{ text: 'msgfmt de.po', reason: 'repaired' }]);
  });

  test('a build that leaves the setup is still checked', () => {
    expect(repaired(files, { stage: 'setup', line: 1 }).checks).toMatchObject([
      { run: 'npm test' },
      { run: 'npm run build', isLinter: true },
    ]);
  });

  test.each([2, undefined])(
    'neither the install of the project nor an unknown line is dropped: %s',
    (line) => {
      expect(nextRepairs(planWith(files), { stage: 'setup', line, output: '' })).toEqual([]);
    },
  );

  test('the detected install replaces that of a job, and the checks stay', () => {
    const plan = repaired({ ...PYTHON, ...ci(['pip install -r ci.txt', 'pytest -x']) }, { stage: 'install' });
    expect([plan.install?.run, plan.checks[0]?.run]).toEqual([planOf(PYTHON).install?.run, 'pytest -x']);
  });

  test('an old pin in the settings of tox does not keep the detected runner from starting', () => {
    const pinned = { ...PYTHON, 'tox.ini': '[testenv]\ndeps =\n  pytest==4.6.1\n  mock>=1,<2\n' };
    expect(planWith(pinned).install?.run).toMatch(/install pytest 'mock>=1,<2'$/);
    expect(repaired(pinned, {}).install?.run).toMatch(/install pytest 'mock'$/);
  });
});

describe('wrappers', () => {
  test('the bare runner runs, a linter stays a check, and an unknown command waits for CI', () => {
    const plan = repaired(
      {
        'go.mod': '',
        Makefile: 'ALL = ./...\ntest: lint\n\tlicences\n\tgo test $(ALL)\nlint:\n\tgolangci-lint run\n',
        ...ci(['make test']),
      },
      {},
    );
    expect(plan.checks.map(({ run }) => run)).toEqual([
      '{ ( licences ) || true; } && go test ./...',
      'make lint',
    ]);
    expect([waiting(plan), plan.projects?.[0]?.checks]).toEqual([['licences'], ['go test ./...']]);
  });

  test('a recipe that only make can compute gives way to the detected check, and waits for CI', () => {
    const plan = repaired(
      {
        'go.mod': '',
        Makefile: 'ALL = $(shell list)\ntest:\n\tprepare\n\tgo test $(ALL)\n',
        ...ci(['make test']),
      },
      {},
    );
    expect([plan.checks[0]?.run, waiting(plan)]).toEqual([
      planOf({ 'go.mod': '' }).checks[0]?.run,
      ['make test'],
    ]);
  });

  const TOX =
    '[tox]\nenvlist = py{311,312}, lint\n[testenv]\ndeps = pytest\nsetenv = MODE = test\ncommands = pytest {posargs:tests}\n[testenv:lint]\n';
  test("tox's commands use the detected install, and tox with its own install is their candidate", () => {
    const files = { ...PYTHON, 'tox.ini': TOX, ...ci(['uvx tox']) };
    expect(planWith(files)).toMatchObject({
      install: { run: planOf(files).install?.run },
      checks: [{ run: 'export MODE="test" && pytest tests' }],
      leftOut: [{ text: 'tox -e lint', role: 'lint' }],
    });
    expect(repaired(files, {})).toMatchObject({
      install: { run: '{ uvx tox --notest || true; }' },
      env: { GITHUB_ACTIONS: 'true' },
      checks: [{ run: 'uvx tox' }],
    });
  });

  test.each([
    ['lint', 'api'],
    ['deps = pytest', 'deps = old: flask<2'],
    ['tests}', 'tests} {envsitepackagesdir}'],
  ])('tox itself runs when its settings have %s as %s', (from, to) => {
    expect(
      planWith({ ...PYTHON, 'tox.ini': TOX.replaceAll(from, to), ...ci(['uvx tox']) }).checks[0]?.run,
    ).toBe('uvx tox');
  });
});

test('a refused connection brings the server of a Compose file, and then the settings of its application', () => {
  const services = {
    db: { image: 'postgres:14' },
    web: { build: '.', environment: ['DB_HOST=db', 'NODE_ENV=production'] },
  };
  const files = { ...NPM_PROJECT, 'compose.yaml': { services } };
  const refused = { output: 'connect ECONNREFUSED' };
  expect(repaired(files, { output: 'TypeError' }).services).toEqual([]);
  const plan = repaired(files, refused, refused, { stage: 'services', name: 'db' });
  expect([plan.services[0]?.server?.host, plan.env]).toEqual(['db', { DB_HOST: 'db' }]);
  expect(plan.repairs[2]).toMatchObject({ from: 'postgres:14', to: plan.services[0]?.server?.server });
});

test('a missing setting brings the example file, with its local server', () => {
  const example =
    '\uFEFFDB_URL="postgresql://app:pw@localhost:6000/shop?schema=public"\r\nCACHE=redis://cache.example.com\r\n';
  const { services, env } = repaired(
    { ...NPM_PROJECT, '.env.example': example },
    { output: 'DB_URL is required' },
  );
  expect(services.map(({ server }) => server)).toEqual([
    { server: 'postgres', user: 'app', password: 'pw', database: 'shop', port: 6000 },
  ]);
  expect(Object.keys(env)).toEqual(['DB_URL', 'CACHE']);
});

test('a step of .whoosh.yaml has no candidates, and an unknown repair changes nothing', () => {
  const files = {
    ...PYTHON,
    ...ci([{ uses: 'actions/setup-python@v5', with: { 'python-version': '3.9' } }, 'pytest']),
  };
  expect(nextRepairs(planWith(files, {}, 'install: make deps'), { stage: 'install', output: '' })).toEqual(
    [],
  );
  expect(planWith(files, { repairs: ['version:python=2.7', 'gone'] })).toEqual(planWith(files));
});

test('a repository can keep the detected steps of an earlier release, and nothing waits because of it', () => {
  const files = {
    ...NPM_PROJECT,
    ...ci(['npm test', 'npx vitest run api'], { services: { db: { image: 'redis' } } }),
  };
  const plan = planWith(files, { repairs: [MANIFESTS_ONLY.id] });
  expect([plan.checks, plan.services, waiting(plan)]).toEqual([planOf(NPM_PROJECT).checks, [], []]);
  expect(waiting(planOf(files))).toEqual(['npx vitest run api']);
});
