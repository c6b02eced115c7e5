import { readdir } from 'node:fs/promises';
import { migrationsDirectory } from '../paths.ts';

/** The number of the newest migration in this version of WHOOSH. */
export async function newestMigration(): Promise<number> {
  const numbers = (await readdir(migrationsDirectory)).map((name) => Number.parseInt(name, 10));
  return Math.max(0, ...numbers.filter(Number.isInteger));
}
