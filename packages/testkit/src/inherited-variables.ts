import { compileCacheDirectory } from '@whoosh/servers';

/** Keeps the orchestrator of a test away from the developer's Docker Engine and DNS. */
export const WITHOUT_DOCKER = {
  DOCKER_HOST: 'unix:///nonexistent/docker.sock',
  DISCOVERY_METHOD: 'swarm',
} as const;

/** All that a Node process of a test gets of the developer's environment. The compile cache shortens each start. */
export const INHERITED_VARIABLES = {
  ...WITHOUT_DOCKER,
  PATH: process.env['PATH'] ?? '',
  // A getter, because it may compile the sources, and most tests start no process.
  get NODE_COMPILE_CACHE(): string {
    return compileCacheDirectory() ?? '';
  },
} as const;
