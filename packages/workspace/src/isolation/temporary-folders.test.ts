import { existsSync, mkdtempDisposableSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stableLine } from '@whoosh/stdx';
import { quietLog } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { TemporaryFolders } from './temporary-folders.ts';

test('a start deletes what a killed process and expired work folders have left, and nothing that is in use', async () => {
  using parent = mkdtempDisposableSync(join(tmpdir(), 'whoosh-work-'));
  await using resources = new AsyncDisposableStack();
  const open = async (name: string) => {
    const work = join(parent.path, name);
    const parents = [join(parent.path, 'missing'), parent.path];
    return resources.use(await TemporaryFolders.open(work, parents, quietLog())).root ?? '';
  };
  const left = [await open('killed'), await open('expired'), await open('running')];
  rmSync(join(parent.path, 'expired'), { recursive: true });
  await open('killed');
  expect(left.map((path) => existsSync(path))).toEqual([false, false, true]);
});

test('errors that name the temporary files of two runs are comparable', async () => {
  using work = mkdtempDisposableSync(join(tmpdir(), 'whoosh-work-'));
  await using temporary = await TemporaryFolders.open(work.path, [work.path], quietLog());
  const errorOf = async (run: string) => {
    await using _folder = await temporary.create(join(work.path, run));
    return stableLine(`cannot open ${temporary.find(join(work.path, run, 'home'))}/random-${run}/a.db`);
  };
  expect(await errorOf('base')).toBe(await errorOf('head'));
});
