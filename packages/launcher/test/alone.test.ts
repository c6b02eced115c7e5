import { spawnSync } from 'node:child_process';
import { copyFile, mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';

test('without the rest of its installation, as in a sandbox, the command says why it cannot run', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'whoosh-alone-'));
  const file = join(folder.path, 'whoosh.mjs');
  await copyFile(join(import.meta.dirname, '../whoosh.mjs'), file);
  const { status, stderr } = spawnSync(process.execPath, [file, '--print-node'], { encoding: 'utf8' });
  expect([status, stderr]).toEqual([1, expect.stringMatching(/^whoosh: This command cannot run here/)]);
  expect(stderr).not.toContain('ERR_MODULE_NOT_FOUND');
});
