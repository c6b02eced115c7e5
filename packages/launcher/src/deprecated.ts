/** @deprecated Import these from `@whoosh/servers/paths`. */
import { join } from 'node:path';
import { repositoryRoot } from '@whoosh/servers/paths';

export * from '@whoosh/servers/paths';
export const migrationsDirectory: string = join(repositoryRoot, 'migrations');
