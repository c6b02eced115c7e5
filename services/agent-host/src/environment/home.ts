import { existsSync } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { SETTINGS_FILES } from '../domain/environment/operator-settings.ts';

/** Creates a home folder with the operator's mirrors, certificates and default versions. Existing files stay. */
export async function createHome(home: string): Promise<void> {
  await mkdir(join(home, 'tmp'), { recursive: true, mode: 0o700 });
  for (const { path, keep } of SETTINGS_FILES) {
    const text = keep(await readFile(join(homedir(), path), 'utf8').catch(() => ''));
    const file = join(home, path);
    if (text === '' || existsSync(file)) continue;
    await mkdir(dirname(file), { recursive: true });
    await writeFile(file, text);
  }
}
