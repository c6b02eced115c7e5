import { spawn } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, test, vi } from 'vitest';
import { processesWith } from '@whoosh/lifecycle';
import { until } from '@whoosh/testkit';
import { reservePort } from '../src/environment/services/ports.ts';
import { acceptsConnections } from '../src/isolation/inside/sockets.ts';
import { declared, outputOf, statuses, TestRepository, writeFiles } from './test-repository.ts';

const OWN_PROGRAMS = join(import.meta.dirname, '../../../node_modules/.bin');
const NODE = `'${process.execPath}'`;
const FILES = {
  'server.cjs': `console.log('listening'); require('http').createServer((_, r) => r.end('' + process.pid)).listen(process.argv[2], '127.0.0.1');`,
  'ask.cjs': `fetch('http://127.0.0.1:' + process.env.PORT).then((r) => r.text()).then(console.log);`,
};
const ASK = `${NODE} ask.cjs`;
const WITH_SERVER = {
  services: [{ name: 'web', run: `exec ${NODE} server.cjs {port}`, ready: 'port' }],
  env: { PORT: '{web.port}', DATA: '{web.data}' },
};

afterEach(() => void vi.unstubAllEnvs());

test("commands get the operator's programs, toolchains and mirrors, but no credential and no program of WHOOSH", async () => {
  await using repository = await TestRepository.create(
    { env: { OUT: '{checkout}/out' }, path: ['bin'] },
    { 'bin/own': '#!/bin/sh\necho own' },
  );
  const home = join(repository.folder, 'operator');
  writeFiles(home, {
    '.cargo/bin/cargo': '#!/bin/sh\ncat "${RUSTUP_HOME:-$HOME/.rustup}/default"',
    '.rustup/default': 'stable',
    '.npmrc': 'registry=https://npm.example.com/\n//npm.example.com/:_authToken=hunter2\n',
  });
  vi.stubEnv('HOME', home).stubEnv('RUSTUP_HOME', undefined);
  vi.stubEnv('PATH', `${OWN_PROGRAMS}:${home}/.cargo/bin:/usr/bin:/bin`);
  vi.stubEnv('GOPROXY', 'https://ada:hunter2@go.example.com,direct').stubEnv('GITEA_TOKEN', 'hunter2');
  const workspace = await repository.open({ variables: { REGISTRY_TOKEN: 'for-setup' } });

  expect(await outputOf(workspace, 'cargo; echo; own; echo $GOPROXY $REGISTRY_TOKEN')).toBe(
    'stable\nown\nhttps://go.example.com,direct for-setup',
  );
  expect(await outputOf(workspace, 'cat ~/.npmrc')).toBe('registry=https://npm.example.com/');
  expect(await outputOf(workspace, 'env')).not.toContain('hunter2');
  expect(workspace.variables['PATH']).not.toContain(OWN_PROGRAMS);
  expect(workspace.variables['OUT']).toBe(`${workspace.checkout}/out`);
  expect(workspace.readableFolders).toContain(`${home}/.rustup`);
});

test('pip installs into the home folder of the workspace', async () => {
  await using repository = await TestRepository.create({});
  const workspace = await repository.open();
  const target = await outputOf(
    workspace,
    `python3 -c 'import sysconfig; print(sysconfig.get_path("purelib"))'; command -v pip`,
  );
  const local = `${workspace.variables['HOME']}/.local/`;
  expect(target.split('\n').map((path) => path.startsWith(local))).toEqual([true, true]);
  expect(local).toContain(' ');
  expect(await outputOf(workspace, '. ~/.local/bin/activate; echo "$VIRTUAL_ENV/"')).toBe(local);
});

test('a command gets its input, and what it has started ends with it', async () => {
  await using repository = await TestRepository.create({});
  const workspace = await repository.open();
  const result = await workspace.run('check', 'sleep 600 & cat; echo two >&2; seq 2000; exit 3', {
    input: 'one\n',
  });
  expect(result).toMatchObject({
    exitCode: 3,
    wholeOutput: expect.stringMatching(/^one\ntwo\n1\n/) as string,
  });
  expect(result.output).toHaveLength(4_000);
  expect(await processesWith('WHOOSH_RUN', repository.run)).toEqual([]);
  expect(repository.transcript.map(({ status }) => status)).toEqual(['running', 'failed']);
  expect((await workspace.run('check', 'kill -9 $$')).exitCode).toBe(137);
});

test('what setup leaves running survives commands and a refresh, and ends with the workspace', async () => {
  await using repository = await TestRepository.create({
    setup: declared('[ -e pid ] || { sleep 600 & echo $! > pid; }; echo run >> runs'),
  });
  const workspace = await repository.open();
  await workspace.refresh();
  expect(await outputOf(workspace, 'kill -0 $(cat pid) && cat runs')).toBe('run\nrun');
  expect(await workspace.countBackground()).toBe(1);
  await workspace[Symbol.asyncDispose]();
  expect(await processesWith('WHOOSH_RUN', repository.run)).toEqual([]);
});

test('a repeated setup that fails beside its earlier server passes after this one was stopped', async () => {
  const server = `sh -c 'trap "rmdir lock; exit" TERM; touch started; while :; do sleep 1; done' &`;
  await using repository = await TestRepository.create({
    setup: declared(
      `mkdir lock || exit 1; rm -f started; ${server} until [ -e started ]; do sleep 0.05; done`,
    ),
  });
  const workspace = await repository.open();
  await workspace.refresh();
  expect(statuses(workspace)).toEqual(['setup: passed']);
  expect(repository.transcript.flatMap(({ status }) => (status === 'running' ? [] : status))).toEqual([
    'done',
    'failed',
    'done',
  ]);
});

test('a failed install ends the preparation only when the repository has declared it', async () => {
  await using repository = await TestRepository.create({ setup: declared('true') });
  const open = (isGuessed: boolean) =>
    repository.open({ plan: { ...repository.plan, install: { run: 'exit 2', key: [], isGuessed } } });
  expect(statuses(await open(false))).toEqual(['install: failed']);
  expect(statuses(await open(true))).toEqual(['install: failed', 'setup: passed']);
});

test('parallel workspaces have their own services; one that has died is named, and a refresh starts it again', async () => {
  await using repository = await TestRepository.create(WITH_SERVER, FILES);
  const [one, other] = await Promise.all([repository.open(), repository.open()]);
  const pid = await outputOf(one, ASK);
  expect(await outputOf(other, ASK)).not.toBe(pid);

  process.kill(Number(pid), 'SIGKILL');
  await until(async () =>
    (await one.run('check', ASK)).output.endsWith(
      '[The service web has ended with exit code 137. The end of its output:]\nlistening\n',
    ),
  );
  await one.refresh();
  expect(await outputOf(one, ASK)).not.toBe(pid);

  await Promise.all([one[Symbol.asyncDispose](), other[Symbol.asyncDispose]()]);
  expect(await processesWith('WHOOSH_RUN', repository.run)).toEqual([]);
  expect(existsSync(one.variables['DATA'] ?? '/')).toBe(false);
});

test.each([
  [
    'echo no such database; exit 4',
    4,
    /no such database\s+\[The service ended with exit code 4 before it was ready/,
  ],
  ['trap "" TERM; echo starting; sleep 600', null, /starting\s+\[The service was not ready within 2 s/],
])('the service `%s` fails with its output, and setup does not run', async (run, exitCode, output) => {
  await using repository = await TestRepository.create({
    services: [{ name: 'db', run, ready: 'port' }],
    setup: declared('true'),
  });
  const { steps } = await repository.open({ timeoutMs: 2_000 });
  expect(steps).toMatchObject([
    { name: 'service db', status: 'failed', exitCode, output: expect.stringMatching(output) as string },
  ]);
  expect(await processesWith('WHOOSH_RUN', repository.run)).toEqual([]);
});

test('a server that has overwritten its environment ends when the verifier is killed', async () => {
  await using repository = await TestRepository.create({}, FILES);
  const { checkout } = await repository.open();
  using reserved = await reservePort();
  const line = `exec env -i ${NODE} server.cjs ${reserved.port}`;
  const script = `import { Command } from ${JSON.stringify(import.meta.dirname + '/../src/environment/run-command.ts')};
    const { noSandbox } = await import(${JSON.stringify(import.meta.resolve('@whoosh/workspace/isolation'))});
    new Command(process.argv[1], { folder: '.', isolation: noSandbox(), environment: {}, run: 'run' }).endWithParent();`;
  const verifier = spawn(process.execPath, ['--input-type=module', '-e', script, line], {
    cwd: checkout,
    stdio: 'inherit',
  });
  await until(() => acceptsConnections(reserved.port)).finally(() => void verifier.kill('SIGKILL'));
  await expect(until(async () => !(await acceptsConnections(reserved.port)))).resolves.toBe(true);
});

test('a resumed workspace keeps its install, and starts its services and its setup again', async () => {
  const install = { ...declared('echo installed > dependencies'), key: [] };
  await using repository = await TestRepository.create(
    { ...WITH_SERVER, install, setup: declared(`${ASK} >> setups`) },
    FILES,
  );
  const first = await repository.open();
  writeFiles(first.checkout, { dependencies: 'changed by the author' });
  await first[Symbol.asyncDispose]();
  const resumed = await repository.resume(first);
  expect(statuses(resumed)).toEqual(['install: cached', 'service web: passed', 'setup: passed']);
  expect(readFileSync(join(first.checkout, 'dependencies'), 'utf8')).toBe('changed by the author');
  expect(await outputOf(resumed, 'sort -u setups | grep -c .')).toBe('2');
});

test('a command is stopped at its own time limit', async () => {
  await using repository = await TestRepository.create({}, { 'a.txt': '' });
  await using workspace = await repository.open();
  expect(await workspace.run('hangs', 'sleep 5', { timeoutMs: 20 })).toMatchObject({ exitCode: null });
});
