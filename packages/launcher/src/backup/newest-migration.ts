import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { repositoryRoot } from '@whoosh/servers/paths';

/** The number of the newest migration in this version of WHOOSH. */
export async function newestMigration(): Promise<number> {
  const numbers = (await readdir(join(repositoryRoot, 'migrations'))).map((name) =>
    Number.parseInt(name, 10),
  );
  return Math.max(0, ...numbers.filter(Number.isInteger));
}
