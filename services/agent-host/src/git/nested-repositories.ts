import { join } from 'node:path';
import { encodePaths } from '@whoosh/workspace/domain';
import { type GitOptions } from '@whoosh/workspace/git';
import { type Files, staysInside } from '@whoosh/workspace/isolation';

const EMPTY_FILE = 'e69de29bb2d1d6434b8b29ae775ad8c2e48c5391';

/**
 * Prepares the index for folders with a repository of their own, as generators of projects create them. `git add` would leave out their files, or
 * fail when they have no commit. It adds the files of a folder that has an entry in the index, and removes an entry without a file.
 */
export async function addNestedRepositories(
  files: Files,
  checkout: string,
  submodules: readonly string[],
  run: (args: readonly string[], options?: GitOptions) => Promise<string>,
): Promise<void> {
  const known = new Set(submodules);
  for (;;) {
    // After a folder has its entry, git shows the repositories inside it. The agent can also have staged a folder as a link.
    const listed = await run(['ls-files', '--stage', '--others', '--exclude-standard', '-z'], {
      hasPaths: true,
    });
    const candidates = listed
      .split('\0')
      .flatMap((entry) => /^160000 \w+ \d\t(.*)$/s.exec(entry)?.[1] ?? /^(.*)\/$/s.exec(entry)?.[1] ?? []);
    const folders: string[] = [];
    for (const folder of candidates)
      if (!known.has(folder) && staysInside(folder) && (await isRepository(files, join(checkout, folder))))
        folders.push(folder);
    if (folders.length === 0) return;
    for (const folder of folders) known.add(folder);
    const entries = folders.map((folder) => `100644 ${EMPTY_FILE}\t${folder}/.whoosh-entry\0`);
    await run(['update-index', '-z', '--index-info'], { input: entries.join('') });
  }
}

/** Submodules and other working trees have a file `.git`. */
async function isRepository(files: Files, folder: string): Promise<boolean> {
  const path = join(folder, '.git');
  return (await files.status(path, encodePaths(path)))?.kind === 'folder';
}
