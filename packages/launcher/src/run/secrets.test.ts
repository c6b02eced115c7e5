import { mkdtempDisposable, readlink, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { openSecret } from './secrets.ts';

test('a missing secret is generated once', async () => {
  await using directory = await mkdtempDisposable(join(tmpdir(), 'whoosh-secrets-'));
  const file = join(directory.path, 'secret_key');
  await openSecret(file, () => 'first');
  expect((await openSecret(file, () => 'second')).value).toBe('first');
});

test('a secret that cannot be read is not replaced', async () => {
  await using directory = await mkdtempDisposable(join(tmpdir(), 'whoosh-secrets-'));
  const file = join(directory.path, 'secret_key');
  // Root ignores permissions, but nobody can read a link to a folder.
  await symlink(directory.path, file);
  await expect(openSecret(file, () => 'new')).rejects.toThrow(`Cannot read ${file}`);
  expect(await readlink(file)).toBe(directory.path);
});
