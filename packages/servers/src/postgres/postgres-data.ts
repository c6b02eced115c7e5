/** Chooses and creates the data folder of the embedded PostgreSQL. */
import { chown, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { OwnedProcess } from '../processes/owned-process.ts';
import { type FoundPostgres } from './postgres-choice.ts';
import { localeArguments } from './postgres-locale.ts';
import { withProgress } from '../messages/progress.ts';
import { removeDataDirectory } from '../files/reachable-folders.ts';
import { type UnprivilegedUser } from '../system/unprivileged-user.ts';

const outputKeptBytes = 8_000;

export interface Owner {
  readonly user: string;
  readonly password: string;
  readonly fsync: boolean;
}

/** The server prints its messages in the language of its environment; ours are read by programs. */
export const postgresEnvironment: NodeJS.ProcessEnv = {
  PATH: process.env['PATH'],
  LC_ALL: 'C',
  LANG: 'C',
  TZ: 'UTC',
};

/** The major version that wrote the data. Undefined for a new folder. */
export async function majorOfData(dataDir: string): Promise<number | undefined> {
  try {
    return Number.parseInt(await readFile(join(dataDir, 'PG_VERSION'), 'utf8'), 10);
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw cause;
  }
}

/** Runs initdb in a new data folder. */
export async function initializeData(
  { bin, version }: FoundPostgres,
  dataDir: string,
  owner: Owner,
  user: UnprivilegedUser | undefined,
): Promise<void> {
  const scratch = await mkdtemp(join(tmpdir(), 'whoosh-initdb-'));
  const passwordFile = join(scratch, 'password');
  let output = '';
  try {
    await writeFile(passwordFile, `${owner.password}\n`, { mode: 0o600 });
    for (const path of [scratch, passwordFile]) if (user !== undefined) await chown(path, user.uid, user.gid);
    const access = ['-D', dataDir, '-U', owner.user, `--pwfile=${passwordFile}`, '--auth=scram-sha-256'];
    const child = await OwnedProcess.start({
      file: join(bin, 'initdb'),
      args: [...access, ...localeArguments(version), ...(owner.fsync ? [] : ['--no-sync'])],
      env: postgresEnvironment,
      cwd: scratch,
      onOutput: (chunk) => void (output = (output + chunk.toString()).slice(-outputKeptBytes)),
      ...user,
    });
    const { code, signal } = await withProgress('creating a database with initdb', () => child.exited);
    if (code !== 0) throw new Error(`initdb ended with ${code ?? signal} in ${dataDir}:\n${output.trim()}`);
  } finally {
    await rm(scratch, { recursive: true, force: true });
  }
}

/** Deletes the data of a stopped server. */
export async function removeEmbeddedPostgresData(dataDir: string): Promise<void> {
  await removeDataDirectory('postgres', dataDir);
}
