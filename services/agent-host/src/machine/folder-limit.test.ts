import { once } from 'node:events';
import { access, mkdtemp, mkdtempDisposable, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { quietLog } from '@whoosh/testkit';
import { TemporaryFolders } from '@whoosh/workspace/isolation';
import { expect, test } from 'vitest';
import { FolderLimit } from './folder-limit.ts';

const MIB = 1024 * 1024;
const exists = (path: string) =>
  access(path).then(
    () => true,
    () => false,
  );

test('a folder that grows beyond its limit ends the work with the reason, and is deleted', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'whoosh-limit-'));
  const limit = new FolderLimit({ folder, mibMax: 4, log: quietLog(), intervalMs: 10 });
  await writeFile(join(folder, 'large'), Buffer.alloc(6 * MIB, 1));
  if (!limit.full.aborted) await once(limit.full, 'abort');
  expect(() => limit.full.throwIfAborted()).toThrow(/more than 4 MiB.*WHOOSH_AGENT_DISK_MAX_MIB/);
  await limit[Symbol.asyncDispose]();
  expect(await exists(folder)).toBe(false);
});

test('a smaller folder stays', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'whoosh-limit-'));
  await writeFile(join(folder, 'small'), Buffer.alloc(MIB, 1));
  const limit = new FolderLimit({ folder, mibMax: 4, log: quietLog() });
  await limit[Symbol.asyncDispose]();
  expect(limit.full.aborted).toBe(false);
  expect(await exists(folder)).toBe(true);
  await rm(folder, { recursive: true });
});

test('the files in TMPDIR count too', async () => {
  await using parent = await mkdtempDisposable(join(tmpdir(), 'whoosh-limit-'));
  const folder = join(parent.path, 'round');
  await using temporary = await TemporaryFolders.open(folder, [parent.path], quietLog());
  await using _temporary = await temporary.create(folder);
  await writeFile(join(temporary.find(folder), 'large'), Buffer.alloc(6 * MIB, 1));
  await using limit = new FolderLimit({ folder, mibMax: 4, log: quietLog(), intervalMs: 10 });
  limit.include(temporary);
  await once(limit.full, 'abort');
  expect(() => limit.full.throwIfAborted()).toThrow('more than 4 MiB');
});
