import { compileCacheDirectory } from '@whoosh/devkit';

/** All that a Node process of a test gets of the developer's environment. The compile cache shortens each start. */
export const INHERITED_VARIABLES = {
  PATH: process.env['PATH'] ?? '',
  // A getter, because it may compile the sources, and most tests start no process.
  get NODE_COMPILE_CACHE(): string {
    return compileCacheDirectory() ?? '';
  },
} as const;
