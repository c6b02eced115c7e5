import { spawnSync } from 'node:child_process';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { existsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { repositoryRoot } from '@whoosh/servers/paths';
import { afterAll, beforeAll, expect, test } from 'vitest';

let folder: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'whoosh-up-'));
});
afterAll(() => rm(folder, { recursive: true }));

const whoosh = (...args: string[]) => run(args);

function run(args: readonly string[], variables: Record<string, string> = {}) {
  const main = join(repositoryRoot, 'packages', 'launcher', 'src', 'main.ts');
  const env = { NODE_COMPILE_CACHE: process.env['NODE_COMPILE_CACHE'], WHOOSH_HOME: join(folder, 'data') };
  return spawnSync(process.execPath, [main, ...args], {
    cwd: folder,
    env: { ...env, ...variables },
    encoding: 'utf8',
  });
}

test('without a terminal, up names the missing flags, and a .env of the current folder has no effect', async () => {
  await writeFile(join(folder, '.env'), 'WHOOSH_AGENT=builtin\n');
  const { status, stderr } = whoosh('up');
  expect(status).toBe(2);
  expect(stderr).toMatch(/--gitea ADDRESS.*--gitea-token-file FILE.*--agent NAME/s);
});

test('reset needs --yes, and keeps the files of the user', async () => {
  whoosh('up');
  await writeFile(join(folder, 'data', 'notes.txt'), 'mine');
  const present = () => ['secrets', 'notes.txt'].filter((name) => existsSync(join(folder, 'data', name)));
  expect(whoosh('reset').stderr).toContain('--yes');
  expect(present()).toEqual(['secrets', 'notes.txt']);
  expect(whoosh('reset', '--yes').status).toBe(0);
  expect(present()).toEqual(['notes.txt']);
});

test.each([
  ['ps', 'WHOOSH does not run'],
  ['up', 'DEV_PULSES'],
])('for make, a failed %s says why on standard output', (command, text) => {
  const { status, stdout } = run(['--checkout', command], {
    DEV_DIRECTORY: join(folder, 'dev'),
    DEV_PULSES: command === 'up' ? '99' : '1',
  });
  expect([status, stdout]).toEqual([1, expect.stringContaining(text)]);
});

test('make docker-push without REGISTRY builds and pushes the plain names', async () => {
  const docker = join(folder, 'docker');
  await writeFile(docker, '#!/bin/sh\necho "$@" >> "$0.calls"\n', { mode: 0o755 });
  const variables = { PATH: folder, VERSION: 'v1.0.0', REGISTRY: '' };
  expect(run(['--checkout', 'stack', 'build', '--push'], variables)).toMatchObject({ status: 0, stderr: '' });
  expect(await readFile(`${docker}.calls`, 'utf8')).toContain('push backbeat-pulse:v1.0.0\n');
});
