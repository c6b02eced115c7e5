import { appendFile, mkdtemp, open, readdir, readFile, rm, stat, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { AgentFiles } from './agent-files.ts';

const REF = '0190f3a0-0000-7000-8000-000000000001.1';
const LIMITS = { keptMs: 60_000, bytesMax: 100 };
let directory: string;
let files: AgentFiles;

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'whoosh-agents-'));
  files = await AgentFiles.open(directory, LIMITS);
});
afterEach(() => rm(directory, { recursive: true, force: true }));

test('a log that is too long is cut while its agent goes on writing', async () => {
  const path = files.logPath(REF);
  await using log = await open(path, 'a');
  await log.write(`${'x'.repeat(100)}\n`);
  await files.clean();
  expect((await stat(path)).size).toBe(0);
  await log.write('after\n');
  expect(await readFile(path, 'utf8')).toBe('after\n');
  expect((await stat(`${path}.1`)).size).toBe(101);
  expect(await files.logTail(REF, 9)).toEqual(['after']);
});

test('a log is deleted when its time is over, a newer one stays', async () => {
  const old = new Date(Date.now() - LIMITS.keptMs - 1_000);
  await appendFile(files.logPath(REF), 'old');
  await writeFile(`${files.logPath(REF)}.1`, 'older');
  for (const path of [files.logPath(REF), `${files.logPath(REF)}.1`]) await utimes(path, old, old);
  const other = REF.replace(/1$/, '2');
  await appendFile(files.logPath(other), 'new');
  await files.clean();
  expect(await readdir(files.directory)).toEqual([`${other}.log`]);
});

test('a secret without a lease is deleted after a minute, one with a lease never', async () => {
  const file = {
    nonce: 'n'.repeat(16),
    started_at: new Date().toISOString(),
    pid: null,
    admin_url: null,
    run: null,
  };
  await files.write(REF, file, { joinToken: 'token' });
  await writeFile(join(files.directory, 'left.token'), 'token');
  const old = new Date(Date.now() - 61_000);
  for (const name of await readdir(files.directory)) await utimes(join(files.directory, name), old, old);
  await files.clean();
  expect((await readdir(files.directory)).toSorted()).toEqual([`${REF}.json`, `${REF}.token`]);
});
