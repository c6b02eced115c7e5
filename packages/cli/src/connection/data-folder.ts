import { homedir } from 'node:os';
import { isAbsolute, join, resolve } from 'node:path';

/** The folder in the data folder that has the data of `whoosh up --sample`. */
export const SAMPLE_DATA = 'sample';

/** Where `whoosh up` keeps data, settings and downloaded programs. */
export function dataFolder(
  env: Readonly<Record<string, string | undefined>>,
  platform: string = process.platform,
): string {
  const { WHOOSH_HOME: own, XDG_DATA_HOME: shared = '' } = env;
  const home = env['HOME'] || homedir();
  if (own) return resolve(own.replace(/^~(?=\/|$)/, () => home));
  // The XDG specification says to ignore a relative path.
  if (isAbsolute(shared)) return join(shared, 'whoosh');
  return join(home, platform === 'darwin' ? 'Library/Application Support' : '.local/share', 'whoosh');
}
