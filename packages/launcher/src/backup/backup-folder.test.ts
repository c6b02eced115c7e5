import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import { NewBackupFolder } from './backup-folder.ts';

/** Time for the file to reach the disk. */
const EXIT_AFTER_MS = 500;

test('a file fails when its program reports an error after the end of its output', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'backup-'));
  onTestFinished(() => rm(directory, { recursive: true, force: true }));
  await using folder = await NewBackupFolder.create(join(directory, 'backup'));
  const written = folder.write('database.dump', async (content) => {
    content.end('half of it');
    await wait(EXIT_AFTER_MS);
    throw new Error('pg_dump failed');
  });
  await expect(written).rejects.toThrow('pg_dump failed');
  expect(folder.files).toEqual({});
});
