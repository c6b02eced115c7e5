import { mkdir, mkdtemp, readFile, rename, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { Draft } from './draft.ts';

test('a remembered secret is found after the data folder has moved', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'whoosh-draft-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const open = (name: string) => {
    const home = { directory: join(folder, name), settingsFile: '', isCheckout: false, isSample: false };
    return Draft.open(home, {}, false, () => {});
  };
  await mkdir(join(folder, 'old', 'secrets'), { recursive: true });
  const before = await open('old');
  await before.setSecret('WHOOSH_GITEA_TOKEN', 'the-token');
  await before.save();
  await rename(join(folder, 'old'), join(folder, 'new'));
  const { env } = await open('new');
  expect(await readFile(env['WHOOSH_GITEA_TOKEN_FILE'] ?? '', 'utf8')).toBe('the-token\n');
});
