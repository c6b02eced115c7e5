import { spawnSync } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { existsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { repositoryRoot } from '../src/paths.ts';

let folder: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'whoosh-up-'));
});
afterAll(() => rm(folder, { recursive: true }));

function whoosh(...args: string[]) {
  const main = join(repositoryRoot, 'packages', 'launcher', 'src', 'main.ts');
  const env = { NODE_COMPILE_CACHE: process.env['NODE_COMPILE_CACHE'], WHOOSH_HOME: join(folder, 'data') };
  return spawnSync(process.execPath, [main, ...args], { cwd: folder, env, encoding: 'utf8' });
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
