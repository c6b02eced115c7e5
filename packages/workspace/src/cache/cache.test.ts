import { spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, rm, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { quietLog } from '@whoosh/testkit';
import { expect, onTestFinished, test } from 'vitest';
import { Cache, type CacheKind } from './cache.ts';

const { signal } = new AbortController();

async function openCache(mibMax: number, freeMibMin = 0, hasNode = false) {
  const folder = await mkdtemp(join(tmpdir(), 'whoosh-cache-'));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  return new Cache({
    ...(hasNode ? { folder: join(folder, 'own'), nodeFolder: join(folder, 'node') } : { folder }),
    isShared: true,
    mibMax,
    freeMibMin,
    log: quietLog(),
  });
}

/** Fills an entry with 1 MiB. */
async function fill(cache: Cache, key: string, hoursAgo: number, kind: CacheKind = 'install') {
  using entry = await cache.use(kind, key);
  await mkdir(entry.folder);
  await writeFile(join(entry.folder, 'file'), randomBytes(2 ** 20));
  const used = new Date(Date.now() - hoursAgo * 3_600_000);
  await utimes(`${entry.folder}.used`, used, used);
  return entry.folder;
}

test.each([
  { mibMax: 4, kept: [true, true, true] },
  { mibMax: 2.5, kept: [true, false, true] },
  { mibMax: 0.5, kept: [false, false, true] },
])(
  'a limit of $mibMax MiB deletes the least recently used entries, and none that is in use',
  async ({ mibMax, kept }) => {
    const cache = await openCache(mibMax);
    const folders = [
      await fill(cache, 'old', 1),
      await fill(cache, 'oldest', 2),
      await fill(cache, 'in use', 0),
    ];
    await cache.trim(signal);
    expect(folders.map((folder) => existsSync(folder))).toEqual(kept);
  },
);

test('on a disk without room, unused entries are deleted also below the limit', async () => {
  const cache = await openCache(100, Number.MAX_SAFE_INTEGER);
  const folders = [await fill(cache, 'old', 1), await fill(cache, 'in use', 0)];
  await cache.trim(signal);
  expect(folders.map((folder) => existsSync(folder))).toEqual([false, true]);
});

test('below the limit, only an unpacked archive that was not used for a day is deleted', async () => {
  const cache = await openCache(100);
  const folders = [
    await fill(cache, 'a', 25),
    await fill(cache, 'b', 25, 'unpacked'),
    await fill(cache, 'c', 23, 'unpacked'),
  ];
  await cache.trim(signal);
  expect(folders.map((folder) => existsSync(folder))).toEqual([true, false, true]);
});

test('a lock keeps others waiting, unless its process has ended', async () => {
  using entry = await (await openCache(1)).use('tools', 'a');
  await writeFile(`${entry.folder}.lock`, String(spawnSync('true').pid));
  const first = await entry.lock(signal);
  await expect(entry.lock(AbortSignal.timeout(200))).rejects.toThrow(/abort/);
  await first[Symbol.asyncDispose]();
  await using _second = await entry.lock(signal);
});

test('a node keeps tools apart from installs and builds, has no repositories, and one limit', async () => {
  const cache = await openCache(1.5, 0, true);
  const kinds = ['tools', 'install', 'build', 'repository'] as const;
  const folders = await Array.fromAsync(kinds, (kind, index) => fill(cache, 'a', 4 - index, kind));
  expect(
    folders.map(
      (folder) => /(?:own|node).*(?=-)/.exec(folder.split('whoosh-cache-')[1]?.slice(6) ?? '')?.[0],
    ),
  ).toEqual(['node/tools/tools', 'node/private/install', 'node/private/build', 'own/repository']);
  await cache.trim(signal);
  expect(folders.map((folder) => existsSync(folder))).toEqual([false, false, true, true]);
});

test('the lock of another container holds although its pid means nothing here, until it expires', async () => {
  using entry = await (await openCache(1)).use('tools', 'a');
  await writeFile(`${entry.folder}.lock`, `${spawnSync('true').pid} another-container`);
  expect(await entry.tryLock()).toBeUndefined();
  await utimes(`${entry.folder}.lock`, 0, 0);
  await using lock = await entry.tryLock();
  expect(lock).toBeDefined();
});
