import { execFile } from 'node:child_process';
import { realpath } from 'node:fs/promises';
import { dirname } from 'node:path';
import { promisify } from 'node:util';
import { findExecutables } from '../install/executables.ts';
import { type FoundPostgres, parsePostgresVersion, type PostgresOrigin } from './postgres-choice.ts';
import { isReachableByAll, type UnprivilegedUser } from '../system/unprivileged-user.ts';
import { ANSWER_MS_MAX } from '../limits.ts';

/** The servers in these folders that this machine can run. Adds to `rejected` why another one cannot run. */
export async function inspectPostgres(
  folders: readonly string[],
  origin: PostgresOrigin,
  user: UnprivilegedUser | undefined,
  rejected: string[],
): Promise<FoundPostgres[]> {
  const programs = await findExecutables('postgres', folders);
  // A link on the PATH leads to the folder that has all programs.
  const bins = new Set(await Promise.all(programs.map(async (file) => dirname(await realpath(file)))));
  const found = [...bins].map(async (bin): Promise<FoundPostgres | undefined> => {
    try {
      return { bin, version: await versionIn(bin, user), origin };
    } catch (cause) {
      rejected.push(`${bin}: ${cause instanceof Error ? cause.message : String(cause)}`);
      return undefined;
    }
  });
  return (await Promise.all(found)).filter((one) => one !== undefined);
}

async function versionIn(bin: string, user: UnprivilegedUser | undefined) {
  if (user !== undefined && !(await isReachableByAll(bin)))
    throw new Error('PostgreSQL does not run as root, and other users cannot read this folder');
  for (const name of ['initdb', 'postgres'])
    if ((await findExecutables(name, [bin])).length === 0) throw new Error(`it has no program ${name}`);
  const { stdout } = await promisify(execFile)(`${bin}/postgres`, ['--version'], {
    timeout: ANSWER_MS_MAX,
  });
  const version = parsePostgresVersion(stdout);
  if (version === undefined) throw new Error(`it is no release: ${stdout.trim()}`);
  return version;
}
