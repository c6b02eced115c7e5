/** The PostgreSQL servers that this project downloaded: each has a folder of its own in the cache. */
import { readdir, rm, writeFile } from 'node:fs/promises';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { inspectPostgres } from './inspect-postgres.ts';
import { type FoundPostgres } from './postgres-choice.ts';
import { type PostgresSource } from './sources/postgres-source.ts';
import { type SourceContext, thisPlatform } from '../install/program-source.ts';
import { type UnprivilegedUser } from '../system/unprivileged-user.ts';

/** An interrupted installation has no such file. */
const COMPLETE_FILE = 'installation-complete';

export async function findDownloaded(
  folder: string,
  origins: readonly PostgresSource['name'][],
  user: UnprivilegedUser | undefined,
): Promise<FoundPostgres[]> {
  const names = (await readdir(folder)).filter((name) => existsSync(join(folder, name, COMPLETE_FILE)));
  const found = origins.map(async (origin) => {
    const own = names.filter((name) => name.startsWith(`postgres-${origin}-`));
    return await inspectPostgres(
      own.map((name) => join(folder, name, 'bin')),
      origin,
      user,
      [],
    );
  });
  return (await Promise.all(found)).flat();
}

/** Undefined, with a reason in `rejected`, when the installed programs cannot run here. */
export async function installPostgres(
  folder: string,
  source: PostgresSource,
  context: SourceContext,
  user: UnprivilegedUser | undefined,
  rejected: string[],
): Promise<FoundPostgres | undefined> {
  // The programs contain the path of their folder, so it gets its name at once instead of when it is complete.
  const prefix = join(folder, `postgres-${source.name}-${source.version}-${thisPlatform}`);
  await rm(prefix, { recursive: true, force: true });
  await source.install(prefix, context);
  const [found] = await inspectPostgres([join(prefix, 'bin')], source.name, user, rejected);
  if (found !== undefined) await writeFile(join(prefix, COMPLETE_FILE), '');
  return found;
}
