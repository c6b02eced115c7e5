import { join } from 'node:path';
import { bypassProxyForLoopback, loadEnvFiles } from '@whoosh/lifecycle/config';
import { repositoryRoot } from '../paths.ts';

/**
 * Adds the variables of settings files to the environment, and prints warnings about them. A variable that is already set keeps its
 * value, so an earlier file has priority. Throws a ConfigError when a file has a line without a clear meaning.
 */
export function loadEnvironment(
  files: readonly string[] = [join(repositoryRoot, '.env')],
): NodeJS.ProcessEnv {
  for (const warning of loadEnvFiles(files, process.env)) process.stderr.write(`  ! ${warning}\n`);
  bypassProxyForLoopback();
  return process.env;
}
