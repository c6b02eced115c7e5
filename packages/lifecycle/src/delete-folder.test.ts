import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';

/** Root may delete everything, so this program becomes the user `nobody`. */
const PROGRAM = `
  import fs from 'node:fs';
  import { deleteFolder } from ${JSON.stringify(import.meta.resolve('./delete-folder.ts'))};
  if (process.getuid() === 0) process.setuid('nobody');
  const folder = fs.mkdtempSync('/tmp/whoosh-folder-');
  fs.mkdirSync(folder + '/cache');
  fs.writeFileSync(folder + '/cache/go.mod', '');
  fs.chmodSync(folder + '/cache', 0o555);
  await deleteFolder(folder);
  process.stdout.write(fs.existsSync(folder) ? 'kept' : 'deleted');`;

test('deletes a folder with a read-only folder in it', () => {
  const args = ['--input-type=module', '--eval', PROGRAM];
  expect(execFileSync(process.execPath, args, { cwd: '/', encoding: 'utf8' })).toBe('deleted');
});
