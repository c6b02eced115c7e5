import { homedir } from 'node:os';
import { join } from 'node:path';
import { SETTINGS_FILES } from '../domain/environment/operator-settings.ts';
import { files } from '../sandbox/files.ts';
import { readFile } from 'node:fs/promises';

/** Creates a home folder with the operator's mirrors, certificates and default versions. Existing files stay. */
export async function createHome(home: string): Promise<void> {
  await files.makeFolder(join(home, 'tmp'));
  for (const { path, keep } of SETTINGS_FILES) {
    const text = keep(await readFile(join(homedir(), path), 'utf8').catch(() => ''));
    const file = join(home, path);
    if (text !== '' && (await files.status(file)) === undefined) await files.write(file, text);
  }
}
