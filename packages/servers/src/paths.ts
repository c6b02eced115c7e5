/** Where the code is, and where WHOOSH writes. An installed package is read-only, so it writes into the user's data folder. */
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { chooseDataFolder } from '@whoosh/stdx/data-folder';

/** False in the installed package, which has compiled code. */
export const isSourceCheckout: boolean = !import.meta.url.endsWith('.js');
export const repositoryRoot: string = resolve(import.meta.dirname, '..', '..', '..');
/** In a checkout, git ignores this folder. */
export const stateDirectory: string = isSourceCheckout
  ? inCheckout('.whoosh')
  : resolve(chooseDataFolder(process.env, process.platform, homedir));
export const cacheDirectory: string = join(stateDirectory, 'cache');
export const natsBuildDirectory: string = join(repositoryRoot, 'deploy', 'nats-server-build');

/** Returns a path in the checkout that git ignores. The compiler does not follow it, so the file never gets into the package. */
export function inCheckout(path: string): string {
  return `${repositoryRoot}/${path}`;
}
