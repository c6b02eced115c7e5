import { randomUUID } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { scriptedProfile, startHost } from './start-host.ts';
import { startRound } from './start-round.ts';
import { TestGateway } from './test-gateway.ts';

const PATIENT = { timeoutMs: 60_000 };
/** Work does not wait for the beat. */
const NO_NATS = 'nats://127.0.0.1:1';
const TASK = { title: 'Add a greeting', body: 'Greet the reader.' };
const DONE = { outcome: 'done', title: 'Add a greeting', summary: 'It greets. This fixes #3.' };

async function resultOf(gateway: TestGateway) {
  await until(() => gateway.results.length > 0, PATIENT);
  const [result] = gateway.results;
  if (result === undefined) throw new Error('no result');
  return result;
}

test('failing checks go back to the agent, and failures of the base do not count', async () => {
  await using gateway = await TestGateway.start(TASK, {
    '.whoosh.yaml': [
      'setup: mkdir -p node_modules && echo x > node_modules/lib && echo generated > setup.txt',
      'checks:',
      '  - name: greeting',
      '    run: test "$(cat greeting)" = hello; code=$?; echo "it says $(cat greeting)"; echo log > check.log; exit $code',
      '  - name: old',
      '    run: "false"',
    ].join('\n'),
    '.gitignore': 'node_modules\n',
    greeting: 'hello\n',
  });
  const profile = scriptedProfile([
    { files: { greeting: 'hallo\n' }, run: 'git add -A && git commit -qm mine', says: DONE },
    { files: { greeting: 'hello\n', 'new.txt': 'new\n' }, says: DONE },
  ]);
  await using host = await startRound(gateway, { profile });
  const result = await resultOf(gateway);
  expect(result).toMatchObject({ outcome: 'done', has_checks: true });
  expect(result.notices).toContain('Left out: `setup.txt`, because the setup wrote them, not the agent.');
  expect(result.checks).toMatchObject([
    { name: 'greeting', status: 'passed', exit_code: 0 },
    { name: 'old', status: 'could_not_run', exit_code: 1 },
  ]);
  const { branch } = gateway.task;
  expect(gateway.git('diff', '--name-only', 'main', branch)).toBe('new.txt');
  expect(gateway.git('log', '--format=%s', `main..${branch}`)).toBe('Add a greeting\nmine');
  expect(gateway.git('log', '--format=', '--name-only', `main..${branch}`)).not.toContain('setup.txt');
  expect(gateway.git('log', '-1', '--format=%B', branch)).toContain('This fixes issue #3.');
  const [first, second] = host.prompts();
  expect(first).toContain('Greet the reader.');
  expect(second).toContain('it says hallo');
  expect(second).toContain('leave them: `old`');
});

test('a check carries the mark by which the orchestrator finds the processes of a killed host', async () => {
  const task_id = randomUUID();
  const check = `test "$WHOOSH_RUN" = ${task_id}.1.executor`;
  await using gateway = await TestGateway.start(
    { ...TASK, task_id },
    { '.whoosh.yaml': JSON.stringify({ checks: [check] }) },
  );
  const profile = scriptedProfile([{ files: { a: '1' }, says: DONE }]);
  await using _host = await startRound(gateway, { profile });
  expect((await resultOf(gateway)).checks).toMatchObject([{ name: check, status: 'passed' }]);
});

test('the agent gets the comments and files of the issue, and the files are never committed', async () => {
  await using gateway = await TestGateway.start({
    ...TASK,
    comments: [{ author: 'ada', body: 'As in the picture.', created_at: '2026-01-01T00:00:00Z' }],
    attachments: [
      { id: 'u1', name: 'a picture.png', bytes: 7 },
      { id: 'u2', name: 'gone.png', bytes: 7 },
    ],
  });
  gateway.files.set('u1', 'picture');
  const profile = scriptedProfile([{ files: { greeting: 'hello\n' }, run: 'git add -A', says: DONE }]);
  await using host = await startRound(gateway, { profile });
  expect(await resultOf(gateway)).toMatchObject({ outcome: 'done' });
  const file = join(host.folder, 'home/attachments/u1-a-picture.png');
  expect(readFileSync(file, 'utf8')).toBe('picture');
  const [prompt] = host.prompts();
  expect(prompt).toContain('As in the picture.');
  expect(prompt).toContain(`- ${file}\n- missing: "gone.png". Gitea has no such file.`);
  expect(gateway.git('diff', '--name-only', 'main', gateway.task.branch)).toBe('greeting');
});

test('new commits of other people are merged, and the agent resolves conflicts', async () => {
  await using gateway = await TestGateway.start(TASK, { greeting: 'hi\n', other: '1\n' });
  const profile = scriptedProfile([
    { files: { greeting: 'hello\n', mine: 'm\n' }, says: DONE },
    { files: { greeting: 'hello and hallo\n' }, says: DONE },
  ]);
  // A person pushes while the agent starts.
  await using host = await startRound(gateway, { profile });
  await until(() => existsSync(join(host.folder, 'progress.json')), PATIENT);
  gateway.commit('main', { greeting: 'hallo\n', other: '2\n' });
  const result = await resultOf(gateway);
  const { branch } = gateway.task;
  expect(result).toMatchObject({ outcome: 'done', head: gateway.git('rev-parse', branch) });
  expect(gateway.read(branch, 'greeting')).toBe('hello and hallo\n');
  expect(gateway.read(branch, 'other')).toBe('2\n');
  expect(gateway.git('diff', '--name-only', 'main', branch).split('\n')).toEqual(['greeting', 'mine']);
  expect(host.prompts()[1]).toContain(
    '"greeting": both sides changed the same lines. It has conflict markers.',
  );
});

test('what a person removes from the branch with a forced push stays removed', async () => {
  await using gateway = await TestGateway.start(TASK);
  const { branch } = gateway.task;
  gateway.commit(branch, { good: '1\n', bad: '1\n' });
  const clean = gateway.commit('clean', { good: '1\n' });
  const profile = scriptedProfile([{ files: { new: '1\n' }, says: DONE }]);
  await using host = await startRound(gateway, { profile });
  await until(() => existsSync(join(host.folder, 'progress.json')), PATIENT);
  gateway.git('update-ref', `refs/heads/${branch}`, clean);
  expect(await resultOf(gateway)).toMatchObject({ outcome: 'done' });
  expect(gateway.git('diff', '--name-only', 'main', branch).split('\n')).toEqual(['good', 'new']);
});

test('changes that a person must make are held back, and tests that disappear are named', async () => {
  await using gateway = await TestGateway.start(TASK, {
    '.gitea/workflows/ci.yaml': 'on: push\n',
    'test/a.test.js': 'expect(1).toBe(1);\n',
  });
  const files = {
    '.gitea/workflows/ci.yaml': 'on: never\n',
    '.whoosh.yaml': 'checks: []\n',
    'test/a.test.js': null,
    'a.js': '1\n',
  };
  await using host = await startRound(gateway, {
    profile: scriptedProfile([{ files, says: DONE }]),
  });
  const result = await resultOf(gateway);
  expect(result.notices).toEqual([
    expect.stringContaining('Left out: `.gitea/workflows/ci.yaml`, `.whoosh.yaml`, because a person must'),
  ]);
  expect(result.proof?.weakened).toEqual(['The test file test/a.test.js was deleted.']);
  const changed = gateway.git('diff', '--name-only', 'main', gateway.task.branch);
  expect(changed.split('\n')).toEqual(['a.js', 'test/a.test.js']);
  expect(host.prompts()).toHaveLength(1);
});

test('the summary gets the form of the template that Gitea would use', async () => {
  await using gateway = await TestGateway.start(TASK, {
    '.gitea/pull_request_template.md': '## Why\n',
    '.github/PULL_REQUEST_TEMPLATE.md': '## Other\n',
  });
  const profile = scriptedProfile([{ files: { a: '1' }, says: DONE }]);
  await using host = await startRound(gateway, { profile });
  await resultOf(gateway);
  const [prompt] = host.prompts();
  expect(prompt).toMatch(/write "summary" in its form[\s\S]*<template-\w+>\n## Why\n/);
  expect(prompt).not.toContain('## Other');
});

test('a secret is never pushed', async () => {
  await using gateway = await TestGateway.start(TASK);
  const key = `AKIA${'A'.repeat(16)}`;
  const steps = [
    { files: { config: `key=${key}\n` }, says: DONE },
    { files: { config: `key = ${key}\n` }, says: DONE },
  ];
  await using host = await startRound(gateway, { profile: scriptedProfile(steps) });
  const result = await resultOf(gateway);
  expect(result).toMatchObject({ outcome: 'failed', head: null });
  expect(result.summary).toContain('config contains a secret: AWS access key');
  expect(gateway.git('for-each-ref', '--format=%(refname)')).toBe('refs/heads/main');
  expect(host.prompts()).toHaveLength(2);
});

test.each([
  {
    name: 'a missing program',
    profile: scriptedProfile([], { command: ['no-such-agent'] }),
    reason: 'The program no-such-agent of the coding agent cannot be started.',
  },
  {
    name: 'a program that ends at once',
    profile: scriptedProfile([], { command: ['sh', '-c', 'echo the key is invalid >&2; exit 3'] }),
    reason: 'the key is invalid',
  },
  {
    name: 'a time limit',
    profile: scriptedProfile([{ files: { a: '1' }, says: '', hangs: true }], {
      limits: { turn_minutes: 0.05, task_minutes: 10 },
    }),
    reason: 'The agent did not finish within the limit of 0.05 minutes for one turn.',
  },
])('$name is a result with a reason', async ({ profile, reason }) => {
  await using gateway = await TestGateway.start(TASK);
  await using host = await startHost(gateway, { natsUrl: NO_NATS, profile });
  const result = await resultOf(gateway);
  expect(result.outcome).toBe('failed');
  expect(result.summary).toContain(reason);
  expect(host.child.exitCode).toBeNull();
  // Unfinished work is pushed, so that the next round can continue with it.
  if (result.head !== null) expect(gateway.read(gateway.task.branch, 'a')).toBe('1');
});

test.each([
  {
    name: 'an agent that ends without a result',
    profile: scriptedProfile([
      { files: { a: '1' }, says: 'API Error: 402 The budget of this task is used up.' },
      { says: '' },
    ]),
    reason: 'API Error: 402 The budget of this task is used up.',
  },
  {
    name: 'a program that fails',
    profile: scriptedProfile([], {
      protocol: 'command',
      command: ['sh', '-c', 'printf 1 > a; echo no memory >&2; exit 3'],
    }),
    reason: 'no memory',
  },
  {
    name: 'an unexpected error of the host',
    profile: scriptedProfile([
      { files: { a: '1' }, run: 'rm ../progress.json; mkdir -p ../progress.json/a', says: DONE },
    ]),
    reason: 'An unexpected error on the machine of the agent ended the work: E',
  },
])('after $name, the result has the reason, and the work is kept', async ({ profile, reason }) => {
  await using gateway = await TestGateway.start(TASK);
  await using _host = await startRound(gateway, { profile });
  const { outcome, summary, head } = await resultOf(gateway);
  expect([outcome, head]).toEqual(['failed', gateway.git('rev-parse', gateway.task.branch)]);
  expect(summary).toContain(reason);
  expect(gateway.read(gateway.task.branch, 'a')).toBe('1');
});

test('protected files stay when the agent replaces a folder by a file, or a file by a folder', async () => {
  const files = { '.github/workflows/ci.yml': 'on: push\n', CODEOWNERS: '* @dev\n' };
  await using gateway = await TestGateway.start(TASK, files);
  const run =
    'rm -r .github CODEOWNERS; mkdir CODEOWNERS; echo 1 > .github; echo 1 > CODEOWNERS/a; echo 1 > b';
  await using _host = await startRound(gateway, {
    profile: scriptedProfile([{ run, says: DONE }]),
  });
  const { notices } = await resultOf(gateway);
  expect(notices).toHaveLength(1);
  for (const path of Object.keys(files)) expect(notices[0]).toContain(`\`${path}\``);
  expect(gateway.git('diff', '--name-only', 'main', gateway.task.branch)).toBe('b');
});

test('the files of a repository that the agent creates inside the checkout are committed', async () => {
  await using gateway = await TestGateway.start(TASK);
  const create = (folder: string) =>
    `mkdir -p ${folder} && cd ${folder} && git init -q && echo hello > greeting`;
  const commit = 'git add . && git -c user.name=a -c user.email=a@localhost commit -qm first';
  const run = `(${create('app')}; ${commit}); (${create('app/inner')}); (${create('empty')})`;
  await using _host = await startRound(gateway, {
    profile: scriptedProfile([{ run, says: DONE }]),
  });
  expect(await resultOf(gateway)).toMatchObject({ outcome: 'done' });
  expect(gateway.git('diff', '--name-only', 'main', gateway.task.branch).split('\n')).toEqual([
    'app/greeting',
    'app/inner/greeting',
    'empty/greeting',
  ]);
});

test('a file whose name is not UTF-8 keeps its name', async () => {
  await using gateway = await TestGateway.start(TASK);
  const steps = [{ run: `echo hello > "$(printf 'caf\\351')"`, says: DONE }];
  await using _host = await startRound(gateway, { profile: scriptedProfile(steps) });
  expect(await resultOf(gateway)).toMatchObject({ outcome: 'done' });
  expect(gateway.git('diff', '--name-only', 'main', gateway.task.branch)).toBe(String.raw`"caf\351"`);
});

test('no agent starts when another branch prevents that of the task', async () => {
  await using gateway = await TestGateway.start(TASK);
  const [folder = ''] = gateway.task.branch.split('/');
  gateway.commit(folder, { a: '1' });
  const profile = scriptedProfile([{ files: { a: '1' }, says: DONE }]);
  await using host = await startRound(gateway, { profile });
  const { outcome, summary } = await resultOf(gateway);
  expect(outcome).toBe('failed');
  expect(summary).toContain(`Rename or delete \`${folder}\``);
  expect(host.prompts()).toEqual([]);
});

test('a folder that cannot be used is a result with a reason', async () => {
  await using gateway = await TestGateway.start(TASK);
  const workFolder = await mkdtemp(join(tmpdir(), 'whoosh-work-'));
  await using folders = new AsyncDisposableStack();
  folders.defer(() => rm(workFolder, { recursive: true, force: true }));
  await writeFile(join(workFolder, `${gateway.task.task_id}.1`), 'not a folder');
  await using _host = await startRound(gateway, { workFolder });
  const { outcome, summary } = await resultOf(gateway);
  expect(outcome).toBe('failed');
  expect(summary).toContain('ENOTDIR');
});

test('a host that can submit no result ends, so that the orchestrator starts it again', async () => {
  await using gateway = await TestGateway.start(TASK);
  gateway.rejectedResults = 2;
  const profile = scriptedProfile([{ files: { a: '1' }, says: DONE }]);
  await using host = await startHost(gateway, { natsUrl: NO_NATS, profile });
  await host.exited;
  expect(gateway.requests.filter((request) => request.endsWith('/results'))).toHaveLength(2);
});

test('a rejected result is followed by one that says why', async () => {
  await using gateway = await TestGateway.start(TASK);
  gateway.rejectedResults = 1;
  const profile = scriptedProfile([{ files: { a: '1' }, says: DONE }]);
  await using _host = await startRound(gateway, { profile });
  const { outcome, summary, head } = await resultOf(gateway);
  expect([outcome, head]).toEqual(['failed', gateway.git('rev-parse', gateway.task.branch)]);
  expect(summary).toContain('summary is invalid');
});
