import { execFile } from 'node:child_process';
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { randomBytes } from 'node:crypto';

const run = promisify(execFile);
const ROOT = join(import.meta.dirname, '../../..');
const bin = (name: string) => join(ROOT, 'node_modules', '.bin', name);

export const SCHEMA_FILE = join(import.meta.dirname, '../src/schema.ts');

/** The TypeScript types of all tables in a migrated database, formatted like the rest of the repository. */
export async function schemaSource(databaseUrl: string): Promise<string> {
  // In the folder of the real file, so that the same formatting rules apply.
  const file = `${SCHEMA_FILE}.${randomBytes(4).toString('hex')}.new.ts`;
  try {
    await run(bin('kysely-codegen'), ['--dialect', 'postgres', '--url', databaseUrl, '--out-file', file]);
    await run(bin('oxfmt'), [file], { cwd: ROOT });
    return await readFile(file, 'utf8');
  } finally {
    await rm(file, { force: true });
  }
}
