import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { dataDirectories, lastDataDirectory, openDataDirectory } from './data-directory.ts';

let directory: string;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'whoosh-data-'));
});
afterEach(() => rm(directory, { recursive: true, force: true }));

const open = (gitea: string | undefined, { hasSample = false, database = false } = {}) =>
  openDataDirectory({ directory, hasSample, external: { nats: undefined, database, gitea } }, () => {});

test('each Gitea server keeps its own data', async () => {
  const sample = await open(undefined, { hasSample: true });
  const ofPage = await open(undefined);
  const own = await open('https://gitea.example.com/');
  expect(new Set([sample, ofPage, own]).size).toBe(3);
  expect(await open(undefined, { hasSample: true })).toBe(sample);
  expect(await open(undefined)).toBe(ofPage);
  expect(await open('https://gitea.example.com')).toBe(own);
  await Promise.all([ofPage, own].map((folder) => mkdir(folder, { recursive: true })));
  expect((await dataDirectories(directory)).toSorted()).toEqual([sample, ofPage, own].toSorted());
});

test('the sample data of a release that did not name its server stays with the sample', async () => {
  await writeFile(join(directory, 'gitea.json'), '{}');
  expect(await open('https://gitea.example.com')).not.toBe(directory);
  expect(await open(undefined, { hasSample: true })).toBe(directory);
});

test('a backup finds the data of the last run without its settings', async () => {
  expect(await lastDataDirectory(directory)).toBe(directory);
  const sample = await open(undefined, { hasSample: true });
  const ofPage = await open(undefined);
  expect(await lastDataDirectory(directory)).toBe(ofPage);
  await open(undefined, { hasSample: true });
  expect(await lastDataDirectory(directory)).toBe(sample);
});

test('rejects a database of the user that has the data of another Gitea server', async () => {
  await open('https://one.example.com', { database: true });
  await expect(open('https://two.example.com', { database: true })).rejects.toThrow('empty database');
});
