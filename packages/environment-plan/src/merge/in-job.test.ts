import { expect, test } from 'vitest';
import { NPM_PROJECT, planWith } from '../testing/plan-of.ts';
import { job, workflow } from '../testing/translate.ts';

const CHECKOUT = { uses: 'actions/checkout@v4' };
const PROVE = [
  'curl -fsSLo /tmp/whoosh.tgz https://gitea.example.com/whoosh-0.1.0.tgz',
  'npm install --global /tmp/whoosh.tgz',
  'whoosh prove --in-job || test $? = 3',
];
const TESTS = job([CHECKOUT, 'npm ci', 'npm test']);

test('a job provides tools, servers and variables, and runs the steps of its CI itself', () => {
  const services = { db: { image: 'postgres:16' } };
  const files = {
    ...NPM_PROJECT,
    '.nvmrc': '20',
    ...workflow({ test: job(['npm test', 'npm run test:api'], { services }) }),
  };
  const rules = `{ tools: [jq], services: { cache: redis }, env: { URL: local, TZ: UTC, DATA: '{checkout}/data' } }`;
  const plan = planWith(files, { isIsolated: false, jobVariables: ['URL', 'DATA'] }, rules);
  expect(plan).toMatchObject({ tools: [], services: [], leftOut: [], checks: [{ name: 'npm test' }] });
  expect(plan.env).toMatchObject({ TZ: 'UTC', DATA: '{checkout}/data' });
  expect(plan.env).not.toHaveProperty('URL');
});

test('a detected step neither replaces a variable of the job nor empties its database', () => {
  const inJob = { isIsolated: false, jobVariables: ['GOFLAGS'] };
  expect(planWith({ 'go.mod': 'module shop', 'shop_test.go': '' }, inJob).env).toEqual({});
  const paths = [
    'config/application.rb',
    'bin/rails',
    'config/database.yml',
    'db/schema.rb',
    'test/shop_test.rb',
  ];
  const rails = { Gemfile: "gem 'rails'", ...Object.fromEntries(paths.map((path) => [path, ''])) };
  expect(planWith(rails).setup?.run).toContain('db:create db:test:prepare');
  expect(planWith(rails, inJob).setup?.run).toMatch(/db:create(?! db)/);
});

test.each([
  ['a job of its own', workflow({ test: TESTS, prove: job([CHECKOUT, ...PROVE]) })],
  ['the job of the tests', workflow({ test: job([CHECKOUT, 'npm ci', 'npm test', ...PROVE]) })],
  [
    'a pipeline',
    {
      '.woodpecker/test.yaml': {
        steps: [{ name: 'test', image: 'node:22', commands: ['npm ci', 'npm test'] }],
      },
      '.woodpecker/prove.yaml': { steps: [{ name: 'prove', image: 'node:22', commands: PROVE }] },
    },
  ],
])('`whoosh prove` in %s is no step of the plan, and no missing check', (_, ci) => {
  const { install, setup, checks, leftOut } = planWith({ ...NPM_PROJECT, ...ci });
  expect(checks).toHaveLength(1);
  expect([install, setup, ...checks].map((step) => step?.run).join()).not.toContain('whoosh');
  expect(leftOut.filter(({ role }) => role !== undefined)).toEqual([]);
});
