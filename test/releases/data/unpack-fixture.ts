import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { glob, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { findGiteaData, giveToServer } from '@whoosh/servers';

export const FIXTURES = join(import.meta.dirname, 'fixtures');

export async function unpackFixture(name: string, directory: string): Promise<void> {
  await promisify(execFile)('tar', [
    '-xzf',
    join(FIXTURES, `${name}.tar.gz`),
    '--no-same-owner',
    '-C',
    directory,
  ]);
  // In the folder of a user, these files belong to the server.
  const gitea = findGiteaData(join(directory, 'gitea'));
  if (gitea !== undefined) await giveToServer(gitea.directory);
}

/** The hash of each file of the old sample in this folder. */
export async function hashOldSample(directory: string): Promise<Record<string, string>> {
  const hashes: Record<string, string> = {};
  for await (const entry of glob(['gitea.json', 'gitea.json.repositories/**'], {
    cwd: directory,
    withFileTypes: true,
  })) {
    const file = join(entry.parentPath, entry.name);
    if (entry.isFile())
      hashes[file] = createHash('sha256')
        .update(await readFile(file))
        .digest('hex');
  }
  return hashes;
}
