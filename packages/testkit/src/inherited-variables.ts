import { join } from 'node:path';
import { stateDirectory } from '@whoosh/devkit';

/**
 * All that a Node process of a test gets of the developer's environment. Without the compile cache, each start strips the types of
 * every module again.
 */
export const INHERITED_VARIABLES = {
  PATH: process.env['PATH'] ?? '',
  NODE_COMPILE_CACHE: process.env['NODE_COMPILE_CACHE'] ?? join(stateDirectory, 'cache', 'compiled-modules'),
} as const;
