import { homedir } from 'node:os';
import { resolve } from 'node:path';
import { chooseDataFolder } from '@whoosh/stdx/data-folder';

/** The folder in the data folder that has the data of `whoosh up --sample`. */
export const SAMPLE_DATA = 'sample';

/** Where `whoosh up` keeps data, settings and downloaded programs. */
export function dataFolder(
  env: Readonly<Record<string, string | undefined>>,
  platform: string = process.platform,
): string {
  return resolve(chooseDataFolder(env, platform, homedir));
}
