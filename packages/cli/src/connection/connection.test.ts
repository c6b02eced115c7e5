import { chmod, mkdir, mkdtemp, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { findConnection, saveConnection } from './connection.ts';
import { dataFolder } from './data-folder.ts';

let folder: string;
let place: { env: Record<string, string>; directory: string };
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'whoosh-'));
  place = {
    env: { HOME: folder, XDG_CONFIG_HOME: join(folder, 'config') },
    directory: join(folder, 'checkout', 'src'),
  };
  await mkdir(place.directory, { recursive: true });
});
afterEach(() => rm(folder, { recursive: true }));

const SAVED = { url: 'https://whoosh.example.com', token: 'saved' };

async function startDevRun(): Promise<string> {
  const file = join(folder, 'checkout', '.whoosh', 'dev.json');
  await mkdir(join(folder, 'checkout', '.whoosh'));
  const content = { gateway: 'http://127.0.0.1:8080', tokens: { admin: 'dev' } };
  await writeFile(file, JSON.stringify(content), { mode: 0o600 });
  return file;
}

test('saves a connection that only its owner can read', async () => {
  const file = await saveConnection(place, SAVED);
  expect((await stat(file)).mode & 0o777).toBe(0o600);
  expect(await findConnection({}, place)).toEqual({ ...SAVED, source: file });
});

test('prefers a run in this checkout, then the environment, then the options', async () => {
  await saveConnection(place, SAVED);
  const file = await startDevRun();
  expect(await findConnection({}, place)).toEqual({
    url: 'http://127.0.0.1:8080',
    token: 'dev',
    source: file,
  });
  Object.assign(place.env, { WHOOSH_URL: 'http://env/', WHOOSH_TOKEN: 'env' });
  expect(await findConnection({}, place)).toMatchObject({ url: 'http://env', token: 'env' });
  expect(await findConnection({ url: 'http://option' }, place)).toMatchObject({ url: 'http://option' });
});

test('prefers a sign-in to the token of the local run, but only at the same address', async () => {
  await startDevRun();
  const token = 'whoosh_session_1';
  await saveConnection(place, { url: SAVED.url, token });
  expect((await findConnection({}, place)).token).toBe('dev');
  await saveConnection(place, { url: 'http://127.0.0.1:8080', token });
  expect((await findConnection({}, place)).token).toBe(token);
});

test('ignores a file of a run that others can read, because it may come with a repository', async () => {
  await chmod(await startDevRun(), 0o644);
  await expect(findConnection({}, place)).rejects.toThrow('whoosh connect');
});

test('sends a saved token only to its own address', async () => {
  await saveConnection(place, SAVED);
  expect((await findConnection({ url: SAVED.url }, place)).token).toBe('saved');
  expect((await findConnection({ url: 'https://other.example.com' }, place)).token).toBeUndefined();
});

test.each([
  [{ WHOOSH_HOME: '~/w', XDG_DATA_HOME: '/x' }, 'linux', '/h/w'],
  [{ XDG_DATA_HOME: '/x' }, 'darwin', '/x/whoosh'],
  [{ WHOOSH_HOME: '', XDG_DATA_HOME: 'relative' }, 'linux', '/h/.local/share/whoosh'],
  [{}, 'darwin', '/h/Library/Application Support/whoosh'],
])('with %o on %s, the data folder is %s', (env, platform, expected) => {
  expect(dataFolder({ HOME: '/h', ...env }, platform)).toBe(expected);
});

test('finds the WHOOSH of `whoosh up` only while it runs, and prefers a connection saved since its start', async () => {
  await mkdir(dataFolder(place.env), { recursive: true });
  const write = (supervisor: number) => {
    const run = { gateway: 'http://127.0.0.1:1', tokens: { admin: 'own' }, pids: { supervisor } };
    const content = JSON.stringify({ ...run, started_at: '2020-01-01T00:00:00Z' });
    return writeFile(join(dataFolder(place.env), 'dev.json'), content, { mode: 0o600 });
  };
  await write(2 ** 30);
  await expect(findConnection({}, place)).rejects.toThrow('whoosh up');
  await write(process.pid);
  expect(await findConnection({}, place)).toMatchObject({ token: 'own' });
  await saveConnection(place, SAVED);
  expect(await findConnection({}, place)).toMatchObject(SAVED);
});
