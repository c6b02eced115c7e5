import { existsSync, mkdtempDisposableSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stableLine } from '@whoosh/stdx';
import { quietLog } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { TemporaryFolders } from './temporary-folders.ts';

test('a round deletes what its killed host and expired rounds have left, and nothing of a running round', async () => {
  using parent = mkdtempDisposableSync(join(tmpdir(), 'whoosh-rounds-'));
  await using resources = new AsyncDisposableStack();
  const open = async (name: string) => {
    const round = join(parent.path, name);
    const parents = [join(parent.path, 'missing'), parent.path];
    return resources.use(await TemporaryFolders.open(round, parents, quietLog())).root ?? '';
  };
  const left = [await open('killed'), await open('expired'), await open('running')];
  rmSync(join(parent.path, 'expired'), { recursive: true });
  await open('killed');
  expect(left.map((path) => existsSync(path))).toEqual([false, false, true]);
});

test('errors that name the temporary files of two runs are comparable', async () => {
  using round = mkdtempDisposableSync(join(tmpdir(), 'whoosh-round-'));
  await using temporary = await TemporaryFolders.open(round.path, [round.path], quietLog());
  const errorOf = async (run: string) => {
    await using _folder = await temporary.create(join(round.path, run));
    return stableLine(`cannot open ${temporary.find(join(round.path, run, 'home'))}/random-${run}/a.db`);
  };
  expect(await errorOf('base')).toBe(await errorOf('head'));
});
