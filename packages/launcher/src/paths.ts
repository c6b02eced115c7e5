/**
 * Paths in the repository. A run writes only below `.whoosh/`, which git ignores. `make reset` deletes everything
 * there except `cache/`.
 */
import { join, resolve } from 'node:path';

export const repositoryRoot: string = resolve(import.meta.dirname, '..', '..', '..');
export const stateDirectory: string = join(repositoryRoot, '.whoosh');
export const cacheDirectory: string = join(stateDirectory, 'cache');
export const migrationsDirectory: string = join(repositoryRoot, 'migrations');
export const natsBuildDirectory: string = join(repositoryRoot, 'deploy', 'nats-server-build');
