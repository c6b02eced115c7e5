import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { createServer } from 'node:http';
import { type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterEach, expect, test, vi } from 'vitest';
import { processesWith } from '@whoosh/lifecycle';
import { endOfOutput } from '../src/environment/domain/end-of-output.ts';
import { findProgram } from '../src/environment/programs.ts';
import { declared, outputOf, statuses, TestRepository, writeFiles } from './test-repository.ts';

const DOWNLOAD = join(import.meta.dirname, '../src/environment/tools/download-micromamba.ts');
const INSTALL_TIMEOUT_MS = 300_000;
/** A .tar.bz2 file whose `bin/micromamba` has the text "program". */
const ARCHIVE = Buffer.from(
  'QlpoOTFBWSZTWdlwzaEAAHJ7gMkAAAhAAO+AEAB4o94ABAggAHQhJ7RQA0DIep6gkpMmmJoZAAPqQuahBtahCJTgTyi9AhiZHqzhrgWbgfKq3ruAuQCBkaaWFznq8uO/EbpJUW4oHrvERMzMi/F3JFOFCQ2XDNoQ',
  'base64',
);

afterEach(() => void vi.unstubAllEnvs());

test(
  'tools are installed once, an unfinished prefix is replaced, and a guessed tool that does not exist stops nothing',
  { timeout: INSTALL_TIMEOUT_MS },
  async () => {
    const tools = [
      { spec: 'jq>=1.7', isGuessed: true, probe: 'false' },
      { spec: 'git=0.0.1', isGuessed: true, probe: 'git --version' },
    ];
    await using repository = await TestRepository.create({ tools, setup: declared('jq --version') });
    const both = await Promise.all([repository.open(), repository.open()]);
    const prefix = both[0].readableFolders[0] ?? '';
    for (const workspace of both)
      expect(await outputOf(workspace, 'command -v jq; echo ${CONDA_PREFIX-none}')).toBe(
        `${prefix}/bin/jq\nnone`,
      );
    expect(statuses(await repository.open())).toEqual(['tools: cached', 'setup: passed']);

    rmSync(join(prefix, 'whoosh-activation.json'));
    rmSync(join(prefix, 'bin/jq'));
    const plan = { ...repository.plan, tools: [...tools, { spec: 'make=0.0.1', isGuessed: true }] };
    const workspace = await repository.open({ plan });
    expect(workspace.steps).toMatchObject([
      {
        name: 'tools',
        status: 'failed',
        isGuessed: true,
        output: expect.stringMatching(/make.*0\.0\.1/) as string,
      },
      { name: 'tools', status: 'passed' },
      { name: 'setup', status: 'passed' },
    ]);
    expect(await outputOf(workspace, 'command -v jq')).toBe(`${prefix}/bin/jq`);
  },
);

test(
  'a tool with a variable for its folder stays off the PATH',
  { timeout: INSTALL_TIMEOUT_MS },
  async () => {
    const tools = [{ spec: 'jq>=1.7', isGuessed: true, homeVariable: 'JQ_HOME' }];
    await using repository = await TestRepository.create({ tools });
    const workspace = await repository.open();
    expect(await outputOf(workspace, '"$JQ_HOME/bin/jq" -n 1+1')).toBe('2');
    expect(workspace.variables['PATH']).not.toContain(workspace.variables['JQ_HOME']);
    expect(workspace.readableFolders).toContain(workspace.variables['JQ_HOME']);
  },
);

test.each(['other-channel::jq', '--file=list', 'https://127.0.0.1/jq.conda'])(
  'the tool %s is refused',
  async (spec) => {
    await using repository = await TestRepository.create({
      tools: [{ spec, isGuessed: false }],
      setup: declared('true'),
    });
    const programs = join(repository.folder, 'programs');
    writeFiles(programs, { micromamba: '#!/bin/sh\necho started; exit 1' });
    vi.stubEnv('PATH', `${programs}:${process.env['PATH']}`);
    expect((await repository.open()).steps).toMatchObject([
      { status: 'failed', output: `${spec} is no package of conda-forge, such as jq=1.7.` },
    ]);
  },
);

test(
  'PostgreSQL from conda-forge runs as a service in a private folder, also for root',
  { timeout: INSTALL_TIMEOUT_MS },
  async () => {
    await using repository = await TestRepository.create({
      tools: [{ spec: 'postgresql=17', isGuessed: false }],
      services: [
        {
          name: 'db',
          run: 'initdb --no-sync -D {data} && postgres -D {data} -p {port} -k {data}',
          ready: 'pg_isready -h localhost -p {port}',
        },
      ],
      env: { DATABASE_URL: 'postgres://localhost:{db.port}/postgres' },
      setup: declared('psql "$DATABASE_URL" -c "create table t as select 42"'),
    });
    for (const workspace of await Promise.all([repository.open(), repository.open()])) {
      expect(await outputOf(workspace, 'psql "$DATABASE_URL" -Atc "table t"')).toBe('42');
      await workspace[Symbol.asyncDispose]();
    }
    expect(await processesWith('WHOOSH_RUN', repository.run)).toEqual([]);
  },
);

test('micromamba is downloaded through a proxy, and is unpacked only with the right checksum', async () => {
  await using repository = await TestRepository.create({});
  const requests: string[] = [];
  await using proxy = createServer(({ method }, response) => {
    requests.push(method ?? '');
    response.end(ARCHIVE);
  });
  proxy.on('connect', (_, socket) => {
    socket.write('HTTP/1.1 200 OK\r\n\r\n');
    proxy.emit('connection', socket);
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  await using mirror = createServer((_, response) => response.writeHead(403).end());
  await once(mirror.listen(0, '127.0.0.1'), 'listening');
  const url = (server: typeof proxy) => `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const download = (sha256: string) =>
    promisify(execFile)(
      process.execPath,
      ['--use-env-proxy', DOWNLOAD, url(mirror), sha256, repository.folder],
      {
        env: { PATH: process.env['PATH'], HTTP_PROXY: url(proxy) },
      },
    );
  const program = join(repository.folder, 'bin/micromamba');

  await expect(download('0'.repeat(64))).rejects.toThrow('its checksum is wrong');
  expect(existsSync(program)).toBe(false);
  await download(createHash('sha256').update(ARCHIVE).digest('hex'));
  expect(readFileSync(program, 'utf8')).toBe('program');
  expect(requests).toEqual(['GET', 'GET']);
});

test('when a tool cannot be installed, or a package needs a newer one, the notice names the version that ran', async () => {
  const links = Array.from(
    { length: 30 },
    (_, at) => `<a href="cart-2.${at}-py3-none-any.whl" data-requires-python="&gt;=3.99">cart</a>`,
  );
  await using repository = await TestRepository.create(
    {
      tools: [{ spec: 'python=3.99', isGuessed: true }],
      setup: declared('pip install --no-index --find-links links.html cart'),
    },
    { 'links.html': links.join('\n') },
  );
  const programs = join(repository.folder, 'programs');
  writeFiles(programs, { micromamba: '#!/bin/sh\nexit 1' });
  vi.stubEnv('PATH', `${programs}:${process.env['PATH']}`);
  const workspace = await repository.open();
  const ran = `ran with ${(await outputOf(workspace, 'python3 --version')).toLowerCase()}.`;
  const notices = workspace.steps.map(({ output }) => endOfOutput(output));
  expect(notices).toEqual([expect.stringContaining(ran), expect.stringContaining(ran)]);
  expect(notices[1]).toContain('Requires-Python >=3.99');
});

test(
  'a build tool that the machine lacks is installed at its first call, and a failure reaches the caller',
  { timeout: INSTALL_TIMEOUT_MS },
  async () => {
    await using repository = await TestRepository.create({}, { Makefile: 'all:\n\t@echo built\n' });
    const programs = join(repository.folder, 'programs');
    writeFiles(programs, { micromamba: '#!/bin/sh\necho no network; exit 1' });
    for (const name of ['sh', 'git', 'tar', 'cat', 'echo', 'sleep'])
      symlinkSync(findProgram(name, process.env['PATH']) ?? '', join(programs, name));
    vi.stubEnv('PATH', programs);
    const offline = await repository.open();
    expect(repository.transcript).toEqual([]);
    expect(await offline.run('build', 'make')).toMatchObject({
      exitCode: 127,
      output: expect.stringMatching(/make: not found.*no network/s) as string,
    });

    rmSync(join(programs, 'micromamba'));
    expect(await outputOf(await repository.open(), 'make & make; wait')).toBe('built\nbuilt');
  },
);
