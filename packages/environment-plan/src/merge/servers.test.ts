import { expect, test } from 'vitest';
import { nextRepairs } from '../repair/next-repairs.ts';
import { NPM_PROJECT, planOf, planWith } from '../testing/plan-of.ts';
import { job, workflow } from '../testing/translate.ts';

const db = { image: 'postgres:16', ports: ['5433:5432'] };
const COMPOSE = { 'docker-compose.yml': { services: { db } } };
const SERVICES = [{ server: { server: 'postgres:16', port: 5433, alias: 'db:5432' } }];

test('a job that cannot run gives its server, version and variables, but only in isolation', () => {
  const steps = [
    { uses: 'actions/setup-node@v4', with: { 'node-version': 20 } },
    { uses: 'acme/run-tests@v1' },
  ];
  const files = {
    ...NPM_PROJECT,
    ...workflow({
      test: job(steps, { services: { db }, env: { DB_PORT: 5433, KEY: '${{ secrets.KEY }}' } }),
    }),
  };
  expect(planWith(files)).toMatchObject({
    tools: [{ spec: 'nodejs=20' }],
    services: SERVICES,
    checks: [{ run: 'npm test' }],
  });
  expect([planWith(files).env, planOf(files).env, planOf(files).services]).toEqual([
    { DB_PORT: '5433' },
    {},
    [],
  ]);
});

test('tests behind xargs keep their job', () => {
  const plan = planWith(
    workflow({ test: job(['go list ./... | xargs -n 1 go test'], { services: { db } }) }),
  );
  expect([plan.services.length, plan.checks[0]?.name]).toEqual([1, 'go list ./... | xargs -n 1 go test']);
});

test('of a matrix of images, one that WHOOSH has a server for counts', () => {
  const more = {
    services: { db: { image: '${{ matrix.db }}' } },
    strategy: { matrix: { db: ['percona:8', 'mysql:8'] } },
  };
  expect(planWith(workflow({ test: job(['pytest'], more) })).services[0]?.server?.server).toBe('mysql:8');
});

test('without CI, the tests get the servers that a Compose file publishes, unless the checks are declared', () => {
  const files = { ...NPM_PROJECT, ...COMPOSE };
  expect(planWith(files).services).toMatchObject(SERVICES);
  expect(planWith(files, {}, 'checks: [npm test]').services).toEqual([]);
});

test.each([
  { test: 'docker compose up -d && vitest run' },
  {
    pretest: 'npm run db',
    db: 'docker-compose up -d db',
    test: 'vitest run',
    posttest: 'docker-compose down',
  },
  { test: './test.sh' },
  { test: 'docker compose up -d --wait && vitest run' },
])('the scripts %j become a server and their inner command, with and without CI', (scripts) => {
  const files = {
    ...COMPOSE,
    'package.json': { scripts },
    'test.sh': 'set -e\ndocker compose up -d\nvitest run\nrc=$?\ndocker compose down\nexit $rc\n',
  };
  for (const plan of [planWith(files), planWith({ ...files, ...workflow({ test: job(['npm test']) }) })]) {
    expect(plan).toMatchObject({
      services: SERVICES,
      checks: [{ name: 'vitest run', run: 'export PATH="$PWD/node_modules/.bin:$PATH" && vitest run' }],
    });
    expect(plan.leftOut.filter(({ role }) => role)).toEqual([]);
  }
});

test.each(['docker compose run app pytest && vitest run', 'vitest run || rc=1; exit $rc'])(
  'a script that goes on with `%s` stays as it is',
  (rest) => {
    const scripts = { test: `docker compose up -d; ${rest}` };
    expect(planWith({ ...COMPOSE, 'package.json': { scripts } }).checks[0]?.run).toBe('npm test');
  },
);

test('the detected install keeps the secrets of .whoosh.yaml, and gets no line and no variable of a CI', () => {
  const files = {
    ...NPM_PROJECT,
    ...workflow({ test: job(['npm i -g other', 'npm test'], { env: { REGISTRY: 'other' } }) }),
  };
  const { secrets, install, env, checks } = planWith(files, {}, 'secrets: [TOKEN]');
  expect([secrets, install, env]).toEqual([['TOKEN'], planOf(NPM_PROJECT).install, {}]);
  expect(checks[0]?.run).toBe('export REGISTRY=other && npm test');
});

test('the start scripts of an image begin the setup, or are named', () => {
  const services = { db: { ...db, volumes: ['./init:/docker-entrypoint-initdb.d'] } };
  const { setup, leftOut } = planWith({
    ...NPM_PROJECT,
    'compose.yml': { services },
    'init/a b.sql': '',
    'init/c.sql.gz': '',
  });
  expect(setup?.lines?.[0]?.text).toBe("{ psql --quiet < 'init/a b.sql' || true; }");
  expect(leftOut).toMatchObject([{ text: 'the start script init/c.sql.gz' }]);
});

test.each([
  'docker compose up -d && npm run inner || (docker compose logs; exit 1)',
  'docker compose up -d; npm run inner || rc=1; docker compose down; exit $rc',
  '(npm run up && npm run inner); status=$?; npm run down; exit $status',
  'run-s up inner down',
])('the script `%s` leads to its inner script, at the latest as a candidate', (script) => {
  const scripts = {
    test: script,
    inner: 'vitest run',
    up: 'docker compose up -d',
    down: 'docker compose down',
  };
  const project = { ...COMPOSE, 'package.json': { scripts } };
  for (const files of [project, { ...project, ...workflow({ test: job(['npm test']) }) }]) {
    const offered = nextRepairs(planWith(files), {
      stage: 'checks',
      name: 'npm test',
      output: 'docker: not found',
    });
    const plan = planWith(files, {
      repairs: offered.flatMap(({ id, kind }) => (kind === 'bare_runner' ? id : [])),
    });
    expect(plan).toMatchObject({ services: SERVICES, checks: [{ name: 'npm run inner' }] });
    expect(plan.checks[0]?.run).not.toMatch(/docker|run (?:up|down)/);
    expect(plan.leftOut.filter(({ role }) => role === 'tests')).toEqual([]);
  }
});
