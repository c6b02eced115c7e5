import { mkdir, mkdtempDisposable, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { noSandbox } from '@whoosh/workspace/isolation';
import { watchReports } from './report-files.ts';

test('a link that is broken or leads out of the checkout is no report', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'whoosh-reports-'));
  const checkout = join(folder.path, 'checkout');
  await mkdir(checkout);
  const read = await watchReports(noSandbox().files, checkout, []);
  await writeFile(join(folder.path, 'private.xml'), 'outside');
  await symlink('../private.xml', join(checkout, 'report.xml'));
  await symlink('missing.xml', join(checkout, 'results.xml'));
  await writeFile(join(checkout, 'junit.xml'), 'inside');
  expect(await read()).toEqual(['inside']);
});
