import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { bypassProxyForLoopback } from '@whoosh/config';
import { repositoryRoot } from '../paths.ts';

/** Adds the variables of `.env` to the environment. A variable that is already set keeps its value. */
export function loadEnvironment(): NodeJS.ProcessEnv {
  const file = join(repositoryRoot, '.env');
  if (existsSync(file)) process.loadEnvFile(file);
  bypassProxyForLoopback();
  return process.env;
}
