/** The checks with real checkouts, workspaces and test runs. */
import { readdirSync, writeFileSync } from 'node:fs';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type EnvironmentPlan } from '@whoosh/environment-plan';
import { freePort } from '@whoosh/testkit';
import { afterEach, expect, test } from 'vitest';
import { type ResultStore } from '../src/checks/types.ts';
import { TestRepository } from '@whoosh/workspace/testing';
import { verifierOf, verifyChange } from './open-verifier.ts';

const NODE = JSON.stringify(process.execPath);
let resources = new AsyncDisposableStack();
afterEach(async () => {
  await resources.disposeAsync();
  resources = new AsyncDisposableStack();
});

async function open(
  lines: Record<string, string>,
  files: Record<string, string>,
  plan: Partial<EnvironmentPlan> = {},
) {
  const checks = Object.entries(lines).map(([name, run]) => ({
    name,
    run,
    isGuessed: false,
    isLinter: name.endsWith('linter'),
    reports: ['out/*'],
  }));
  const repository = resources.use(await TestRepository.create({ checks, ...plan }, files));
  const background = resources.use(await repository.open());
  const store = { results: new Map<string, string>(), isAway: false };
  const results: ResultStore = {
    async read({ commit, digest }) {
      if (store.isAway) throw new Error('The store is away.');
      return store.results.get(commit + digest) ?? null;
    },
    async write({ commit, digest }, result) {
      if (store.isAway) throw new Error('The store is away.');
      store.results.getOrInsert(commit + digest, result);
    },
  };
  const folder = join(repository.folder, 'verifier');
  return {
    store,
    folder: join(folder, 'checks'),
    countBaseRuns: () =>
      repository.transcript.filter(
        ({ title, status }) => title?.includes('without the change') && status === 'running',
      ).length,
    /** Commits the files, and checks them with a new verifier. */
    async check(changed: Record<string, string>) {
      const verifier = verifierOf(repository, { folder, store: results, author: () => background });
      const found = await verifyChange(verifier, { head: repository.commit(changed), base: repository.main });
      return { ...found, results: found.checks, hasStoppedBackground: background.hasLostBackground };
    },
  };
}

test('tells a new failure from a known one, and reuses the base unless it blames the change', async () => {
  const add = (operator: string) => ({ 'add.mjs': `export default (a, b) => a ${operator} b;\n` });
  const { check, countBaseRuns, store, folder } = await open(
    { test: `${NODE} --test` },
    {
      ...add('+'),
      'add.test.mjs': `import add from './add.mjs'; if (add(1, 2) !== 3) throw new Error('wrong sum');\n`,
      'database.test.mjs': `throw new Error('no database');\n`,
    },
  );
  const known = { known_failures: ['database.test.mjs'] };
  expect((await check({ 'a.txt': 'a' })).results).toMatchObject([{ status: 'failed_before', ...known }]);
  expect((await check({ 'a.txt': 'b' })).results).toMatchObject([{ tests: { passed: 1, failed: 1 } }]);
  expect(countBaseRuns()).toBe(1);
  expect((await check(add('-'))).results).toMatchObject([
    { status: 'failed', new_failures: ['add.test.mjs'], ...known },
  ]);
  expect(countBaseRuns()).toBe(2);
  store.isAway = true;
  expect((await check(add('+'))).results).toMatchObject([{ status: 'failed_before' }]);
  expect(countBaseRuns()).toBe(3);
  expect(readdirSync(folder)).toEqual([]);
});

test('a formatter cannot make a later check pass, and every check sees what the setup has changed', async () => {
  const { check } = await open(
    { format: 'echo good > app', lint: 'grep good app', config: 'grep local config' },
    { app: 'good\n', config: 'template\n' },
    { setup: { run: 'echo local > config', isGuessed: false } },
  );
  const { results, notices } = await check({ app: 'bad\n' });
  expect(results.map(({ status }) => status)).toEqual(['failed_before', 'failed', 'failed_before']);
  expect(results[2]).toMatchObject({
    has_rewritten: true,
    note: expect.stringContaining('has changed `config`.'),
  });
  expect(notices).toEqual([expect.stringContaining('`format` has changed `app`.')]);
});

test.each(['setup', 'check'])(
  'a lock file that the %s rewrites fails the change that has made it stale',
  async (who) => {
    const run = 'cat wanted > deps.lock';
    const { check } = await open(
      { test: who === 'check' ? run : 'true' },
      { wanted: 'a\n', 'deps.lock': '' },
      who === 'setup' ? { setup: { run, isGuessed: false } } : {},
    );
    const statusOf = async (files: Record<string, string>) => (await check(files)).results[0]?.status;
    expect(await statusOf({ other: '' })).toBe('failed_before');
    expect(await statusOf({ wanted: 'a\nb\n' })).toBe('failed');
    expect(await statusOf({ wanted: 'b\n', 'deps.lock': 'b\n' })).toBe('passed');
  },
);

test('a recognised linter fails only for a new finding, and is named when it cannot judge', async () => {
  const { check } = await open(
    { test: 'true', linter: 'cat findings; false', 'missing linter': 'no-such-program' },
    { findings: 'a.js:1:1: old\n' },
  );
  expect(await check({ findings: 'a.js:2:1: old\n2 files\n' })).toMatchObject({
    results: [{ name: 'test' }],
    notices: [expect.stringContaining('Not checked: `linter`'), expect.stringContaining('`missing linter`')],
  });
  expect((await check({ findings: 'a.js:1:1: old\nb.js:1:1: new\n' })).results).toMatchObject([
    { status: 'passed' },
    { status: 'failed' },
  ]);
});

test('a linter that is the only check and cannot run has a result with the cause', async () => {
  const { check } = await open({ linter: 'no-such-program' }, {});
  expect((await check({})).results).toMatchObject([{ status: 'could_not_run', cause: 'program' }]);
});

test('a stored pass of the base blames no change after the base has begun to fail', async () => {
  const { check, folder, store } = await open({ test: 'test ! -e ../../expired' }, {});
  await check({});
  expect(store.results.size).toBe(1);
  writeFileSync(join(folder, 'expired'), '');
  expect((await check({ 'README.md': 'a' })).results).toMatchObject([{ status: 'could_not_run' }]);
});

test('code that ends the process before the tests of node:test fails the check', async () => {
  const { check } = await open(
    { test: `${NODE} --test` },
    { 'a.mjs': '', 'a.test.mjs': `import test from 'node:test'; import './a.mjs'; test('works');` },
  );
  expect((await check({ 'a.mjs': 'process.exit(0);' })).results).toMatchObject([{ status: 'failed' }]);
});

test('reads only the reports that the check has written', async () => {
  const report = (name: string) =>
    `<testsuite><testcase name="${name}"><failure/></testcase><testcase name="good"/></testsuite>`;
  const { check } = await open(
    { writes: 'mkdir out; cp result out/unit.xml; cat message; false', other: 'cat message; false' },
    { 'junit.xml': report('committed'), result: `\uFEFF${report('written')}`, message: 'one' },
  );
  expect((await check({ message: 'two' })).results).toEqual([
    expect.objectContaining({ status: 'failed_before', known_failures: ['written'] }),
    expect.objectContaining({ status: 'could_not_run', output: 'two', base_output: 'one' }),
  ]);
});

test('a chain that stops early and a missing program could not run, and are not stored', async () => {
  const { check, store } = await open(
    { early: 'false && true', missing: 'no-such-program', late: 'true && false' },
    {},
  );
  const { results } = await check({});
  expect(results.map(({ cause }) => cause)).toEqual(['incomplete', 'program', 'nothing_passes']);
  expect(results[2]?.output).toBe('');
  expect(store.results.size).toBe(0);
});

test.each([
  { isGuessed: false, base: 'true', results: ['setup: failed', 'good: could_not_run', 'bad: could_not_run'] },
  { isGuessed: false, base: 'false', results: ['good: could_not_run', 'bad: could_not_run'] },
  { isGuessed: true, base: 'true', results: ['setup: failed', 'good: passed', 'bad: could_not_run'] },
  { isGuessed: true, base: 'false', results: ['good: passed', 'bad: could_not_run'] },
])('a failed setup (recognised: $isGuessed, on the base: $base) gives $results', async (row) => {
  const setup = { run: 'sh setup.sh', isGuessed: row.isGuessed };
  const { check } = await open({ good: 'true', bad: 'false' }, { 'setup.sh': row.base }, { setup });
  const { results } = await check({ 'setup.sh': 'echo no package; false' });
  expect(results.map(({ name, status }) => `${name}: ${status}`)).toEqual(row.results);
  expect(JSON.stringify(results)).toContain('no package');
});

test('a failure that a lost server has caused is repeated, and is no flakiness', async () => {
  await using folder = await mkdtempDisposable(`${tmpdir()}/whoosh-server-`);
  const listen = `require('fs').writeFileSync(process.env.HOME + '/pid', String(process.pid)); require('net').createServer().listen({port})`;
  const services = [{ name: 'db', run: `exec ${NODE} -e "${listen}"`, ready: 'port' }];
  const endsServer = `kill -9 $(cat ~/pid); sleep 1; false`;
  const { check } = await open(
    { test: `if mkdir ${folder.path}/once; then ${endsServer}; fi` },
    {},
    { services },
  );
  const { results, run } = await check({});
  expect(results).toEqual([expect.not.objectContaining({ note: expect.anything() })]);
  expect([results[0]?.status, run?.flaky?.size]).toEqual(['passed', 0]);
});

test("does not test the author's server when the setup uses a fixed port", async () => {
  const port = await freePort();
  const server = `require('http').createServer((_, r) => r.end(require('fs').readFileSync('answer'))).listen(${port}, '127.0.0.1');`;
  const ask = `curl -fsS --noproxy '*' http://127.0.0.1:${port}`;
  const setup = {
    run: `${NODE} server.cjs >/dev/null 2>&1 & until ${ask}; do sleep 0.1; done`,
    isGuessed: false,
  };
  const { check } = await open(
    { test: `${ask} | grep good` },
    { 'server.cjs': server, answer: 'good' },
    { setup },
  );
  expect(await check({ answer: 'bad' })).toMatchObject({
    results: [{ status: 'failed' }],
    hasStoppedBackground: true,
  });
});
