/** The command `whoosh prove` as a process. The verifier's own tests have the forms of checkouts and changes. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  existsSync,
  mkdirSync,
  mkdtempDisposableSync,
  readdirSync,
  readFileSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { repositoryRoot } from '@whoosh/servers/paths';
import { processesWith } from '@whoosh/lifecycle';
import { compiledProgram, findTestBubblewrap, until } from '@whoosh/testkit';
import { expect, onTestFinished, test } from 'vitest';

const WHOOSH = compiledProgram(join(repositoryRoot, 'packages/launcher/src/main.ts'));
const bubblewrap = await findTestBubblewrap();
const testOf = (name: string, sum: string) =>
  `require('node:test')('${name}', () => require('node:assert').ok(require('./add.js')${sum}, 'wrong sum'));\n`;
const TEST = { 'two.test.js': testOf('adds two', '(1, 2) === 3') };
const FIX = { 'add.js': 'module.exports = (a, b) => a + b;\n' };

function createCheckout() {
  const root = mkdtempDisposableSync(join(tmpdir(), 'whoosh-prove-'));
  onTestFinished(() => root.remove());
  const cwd = join(root.path, 'shop');
  mkdirSync(cwd);
  const write = (files: Record<string, string>) =>
    Object.entries(files).forEach(([path, content]) => writeFileSync(join(cwd, path), content));
  write({
    '.whoosh.yaml': `checks: [{ name: tests, run: '"${process.execPath}" --test' }]`,
    'add.js': 'module.exports = (a, b) => a - b;\n',
    'zero.test.js': testOf('adds zero', '(1, 0) === 1'),
  });
  const env = {
    ...process.env,
    XDG_CACHE_HOME: root.path,
    GIT_CONFIG_GLOBAL: '/dev/null',
    WHOOSH_AGENT_EGRESS: 'none',
    GITHUB_BASE_REF: '',
    GITHUB_STEP_SUMMARY: '',
    CI_COMMIT_TARGET_BRANCH: '',
  };
  const git = (...args: string[]) =>
    execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@localhost', ...args], {
      cwd,
      env,
    }).toString();
  const commit = (title: string, files: Record<string, string> = {}) => {
    write(files);
    git('add', '.');
    git('commit', '-qm', title);
  };
  git('init', '-qb', 'main');
  commit('Begin');
  const start = (args: string[], more = {}) =>
    spawn(process.execPath, [WHOOSH, 'prove', ...args], { cwd, env: { ...env, ...more } });
  const prove = async (args: string[] = [], more = {}) => {
    const child = start(args, more);
    const [output, errors] = await Promise.all([
      text(child.stdout),
      text(child.stderr),
      once(child, 'close'),
    ]);
    return { code: child.exitCode, output, errors };
  };
  const runs = () => readdirSync(join(root.path, 'whoosh/prove')).filter((name) => name.startsWith('run-'));
  return { cwd, write, git, commit, start, prove, runs };
}

test.runIf(bubblewrap)('a test fails without its fix, and proves the fix in the sandbox', async () => {
  const { write, prove, runs } = createCheckout();
  write(TEST);
  const failed = await prove(['--json', '--no-sandbox']);
  expect([failed.code, JSON.parse(failed.output)]).toMatchObject([
    1,
    { result: 'failed', commit: null, sandbox: false, checks: [{ new_failures: ['adds two'] }] },
  ]);
  write(FIX);
  const { code, output, errors } = await prove(['--sandbox']);
  expect(output.split('\n')).toEqual([
    '✓ Checks                     Passed: tests (2 passed)',
    '✓ Proof                      Fails before and passes now: adds two',
    expect.stringMatching(/^ {29}Without the change: .*wrong sum/),
    '✓ Tests removed or weakened  None found',
    '  Changed lines              The tests run 1 of 1 changed line',
    '',
  ]);
  expect(errors).toMatch(/Working tree, compared with main[^]*fails tests on the base/);
  expect([code, runs()]).toEqual([0, []]);
});

test('--untested names a place within the time limit of the file, or says why it has not searched', async () => {
  const { cwd, write, prove } = createCheckout();
  write(TEST);
  expect((await prove(['--untested'])).output).toContain(
    'No search for untested changes: a check has failed',
  );
  write({ ...FIX, 'wipe.js': 'exports.wipe = (list) => {\n  list.length = 0;\n};\n' });
  expect(await prove(['--untested'])).toMatchObject({
    code: 0,
    output: expect.stringMatching(/1 of 2 changes is untested\. .* reverted:\s+wipe\.js:1/) as string,
  });
  write({ '.whoosh.yaml': `${readFileSync(join(cwd, '.whoosh.yaml'), 'utf8')}\nuntested_minutes: 0.0001` });
  expect((await prove(['--untested'])).output).toContain('1 not tried in the time limit');
});

test('a fix without a test has no proof, and a check that cannot run is unknown', async () => {
  const { write, prove } = createCheckout();
  write(FIX);
  const { code, output } = await prove(['--markdown', '--kind', 'fix']);
  expect([code, output]).toEqual([1, expect.stringContaining('| Proof | **No proof:** no test |')]);
  write({ '.whoosh.yaml': 'checks: [missing-runner]' });
  expect(await prove()).toMatchObject({
    code: 3,
    output: expect.stringMatching(/^\? Checks +Not checked/m) as string,
  });
});

test.runIf(bubblewrap)('the sandbox hides the checkout, and a machine without one says so', async () => {
  const { cwd, write, prove } = createCheckout();
  write({ '.whoosh.yaml': `checks: [cat ${cwd}/.git/config]` });
  const hidden = await prove();
  expect([hidden.code, hidden.output]).toEqual([1, expect.stringContaining('No such file')]);
  const broken = { WHOOSH_SANDBOX_PROGRAM: '/missing/bwrap' };
  const { code, errors } = await prove([], broken);
  expect([code, errors]).toEqual([
    0,
    expect.stringMatching(/^No sandbox: [^]*no change to prove[^]*checks +cat /),
  ]);
  expect(await prove(['--sandbox'], broken)).toMatchObject({ code: 3, output: '' });
  expect(await prove(['--base', 'missing'])).toMatchObject({ code: 2, output: '' });
});

test('Ctrl-C ends the checks, and leaves no files', async () => {
  const { cwd, write, start, runs } = createCheckout();
  const mark = join(cwd, '../started');
  write({ '.whoosh.yaml': `checks: ['printf %s $WHOOSH_RUN > ${mark}; sleep 600']` });
  const child = start(['--no-sandbox']);
  await until(() => existsSync(mark) && readFileSync(mark, 'utf8') !== '');
  const processes = () => processesWith('WHOOSH_RUN', readFileSync(mark, 'utf8'));
  expect(await processes()).not.toEqual([]);
  child.kill('SIGINT');
  await once(child, 'exit');
  expect([child.exitCode, runs(), await processes()]).toEqual([130, [], []]);
});

test('--last judges a merge as one change, goes on after a bad commit, and reuses the results of the change before', async () => {
  const { cwd, write, git, commit, prove } = createCheckout();
  const rules = readFileSync(join(cwd, '.whoosh.yaml'), 'utf8');
  commit('Break the rules', { '.whoosh.yaml': 'checks: 3' });
  commit('Add a test', { '.whoosh.yaml': rules, ...TEST });
  git('switch', '-qc', 'notes');
  commit('Draft', { 'README.md': 'Ads.' });
  commit('Correct', { 'README.md': 'Adds.' });
  git('switch', '-q', 'main');
  git('merge', '-q', '--no-ff', 'notes', '-m', 'Merge pull request #1 from ann/notes\n\nExplain a | b');
  const { code, output, errors } = await prove(['--last', '9', '--json', '--no-sandbox']);
  expect(JSON.parse(output)).toMatchObject({
    summary: { passed: 2, failed: 1, unknown: 1, not_judged: 0 },
    changes: [
      { title: 'Begin', result: 'passed', report: { proof: null } },
      {
        result: 'unknown',
        reason: expect.stringContaining('.whoosh.yaml is invalid') as string,
        report: null,
      },
      { result: 'failed', reason: 'Failed: tests (1 passed, 1 failed)' },
      {
        title: 'Explain a | b',
        report: { checks: [{ status: 'failed_before' }], runs: [{ side: 'change' }] },
      },
    ],
  });
  expect([code, errors]).toEqual([
    1,
    expect.stringMatching(/only 4 of the 9[^]*^\w{10} {2}✗ failed +Failed: .* Add a test$/m),
  ]);

  write({ '.git/shallow': git('rev-parse', 'HEAD~') });
  expect((await prove(['--last', '3', 'main', '--markdown', '--no-sandbox'])).output).toMatch(
    /\| Explain a \\\| b \|\n\n1 change: 1 passed[^]*git fetch --deepen=2/,
  );
});

test('in a job, the base and its rules count, and the summary has the result', async () => {
  const { cwd, git, commit, prove } = createCheckout();
  const summary = join(cwd, '../summary.md');
  const job = { GITHUB_BASE_REF: 'main', GITHUB_WORKSPACE: cwd, GITHUB_STEP_SUMMARY: summary };
  const skipped = testOf('adds zero', '(1, 0) === 1').replace(')(', ').skip(');
  commit('Add', { ...FIX, ...TEST, 'zero.test.js': skipped, '.whoosh.yaml': 'checks: ["true"]' });
  // As in Woodpecker, the local branch with the name of the target is the change.
  expect(await prove(['--in-job'], job)).toMatchObject({
    code: 2,
    errors: expect.stringMatching(
      /fetch-depth: 0.*git fetch origin \S*main:refs\/remotes\/origin\/main/,
    ) as string,
  });
  git('update-ref', 'refs/remotes/origin/main', 'HEAD');
  expect((await prove(['--in-job'], job)).errors).toContain('check out its head');
  git('update-ref', 'refs/remotes/origin/main', 'HEAD~');
  const { code, output } = await prove(['--in-job'], job);
  expect(output).toMatch(
    /uses that of the base[^]*Passed: tests[^]*✗ Tests removed or weakened.*adds zero[^]*Next step: Restore/,
  );
  expect(readFileSync(summary, 'utf8')).toMatch(
    /No result[^]*needs your attention[^]*adds zero[^]*Next step/,
  );
  expect(code).toBe(1);
});

test('in a job, a test that meets its own data in a server is unknown, and the data stays', async () => {
  const { cwd, git, commit, prove } = createCheckout();
  const database = join(cwd, '../database');
  commit('Add a server', {
    '.whoosh.yaml': `${readFileSync(join(cwd, '.whoosh.yaml'), 'utf8')}\nservices: { db: postgres }\nenv: { DATABASE: '{db.data}' }`,
  });
  git('switch', '-qc', 'fix');
  const inserts = `require('node:fs').writeFileSync(process.env.DATABASE, 'row', { flag: 'wx' }) ?? require('./add.js')`;
  commit('fix: add', { ...FIX, 'two.test.js': TEST['two.test.js'].replace("require('./add.js')", inserts) });
  const { code, output } = await prove(['--in-job', '--json'], { DATABASE: database });
  expect([code, JSON.parse(output), readFileSync(database, 'utf8')]).toMatchObject([
    3,
    {
      plan: { services: [] },
      checks: [{ status: 'passed' }, { note: expect.stringContaining('a server of the job') as string }],
      proof: { verdict: 'unknown' },
      next_steps: [expect.stringContaining('create its data anew')],
    },
    'row',
  ]);
});

test('--plan prints the steps as a file with their sources, and runs nothing', async () => {
  const { cwd, commit, prove } = createCheckout();
  commit('Use make', { '.whoosh.yaml': '', Makefile: `test:\n\ttouch ${cwd}/ran\n` });
  const { code, output } = await prove(['--plan']);
  expect(output).toContain('# From Makefile\nchecks:\n  - name: make test');
  expect([code, existsSync(join(cwd, 'ran'))]).toEqual([0, false]);
});
