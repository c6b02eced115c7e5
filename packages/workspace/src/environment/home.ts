import { homedir } from 'node:os';
import { join } from 'node:path';
import { readFile } from 'node:fs/promises';
import { HOME_FILES, MACHINE } from '@whoosh/ecosystems';
import { type Files } from '../isolation/files.ts';

/** Creates a home folder with the operator's mirrors, certificates and default versions. Existing files stay. */
export async function createHome(files: Files, home: string): Promise<void> {
  await files.makeFolder(join(home, 'tmp'));
  const texts = new Map(HOME_FILES);
  for (const { path, keep } of MACHINE.settings)
    texts.set(path, keep(await readFile(join(homedir(), path), 'utf8').catch(() => '')));
  for (const [path, text] of texts) {
    const file = join(home, path);
    if (text !== '' && (await files.status(file)) === undefined) await files.write(file, text);
  }
}

/**
 * Returns the variables that name the file. Each home folder has its own copy, because `git config --global` changes it. It is among the
 * temporary files, which no cache stores.
 */
export async function writeGitConfig(
  files: Files,
  home: string,
  text: string | undefined,
): Promise<Record<string, string>> {
  if (text === undefined) return {};
  const path = join(home, 'tmp/.gitconfig');
  await files.write(path, text, { mode: 0o600 });
  return { GIT_CONFIG_GLOBAL: path };
}
