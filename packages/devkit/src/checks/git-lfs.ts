import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import {
  installFromCondaForge,
  findExecutables,
  pathFolders,
  cacheDirectory,
  SourceUnavailable,
} from '@whoosh/servers';

const GIT_LFS = { title: 'Git LFS', name: 'git-lfs', version: '3.7.1' };

/** Some tests need git-lfs. When the machine lacks it, this installs it into this folder and adds it to the PATH of this process. */
export async function provideGitLfs(print: (line: string) => void): Promise<void> {
  const { env } = process;
  if ((await findExecutables('git-lfs', pathFolders(env['PATH']))).length > 0) return;
  const prefix = join(cacheDirectory, `git-lfs-${GIT_LFS.version}`);
  try {
    if (!existsSync(join(prefix, 'bin/git-lfs')))
      await installFromCondaForge(GIT_LFS, prefix, { env, print });
    env['PATH'] = [env['PATH'], join(prefix, 'bin')].join(delimiter);
  } catch (cause) {
    if (!(cause instanceof SourceUnavailable)) throw cause;
    print(`The tests of Git LFS will fail, because git-lfs is not installed: ${cause.message}`);
  }
}
