/** Finds the client programs of PostgreSQL on this machine. They must be as new as the server. */
import { execFile } from 'node:child_process';
import { glob, mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { getCACertificates } from 'node:tls';
import { promisify } from 'node:util';
import { findExecutables, INSTALLATIONS, parsePostgresVersion, pathFolders } from '@whoosh/servers';
import { ANSWER_MS_MAX } from '@whoosh/servers/limits';
import { cacheDirectory } from '@whoosh/servers/paths';
import { givenValue } from '../run/given-secrets.ts';
import { PostgresClient, type PostgresProgram } from './postgres-client.ts';

const PROGRAMS: readonly PostgresProgram[] = ['psql', 'pg_dump', 'pg_restore'];

export interface ClientSearch {
  readonly env?: Readonly<Record<string, string | undefined>>;
  /** Patterns of the folders that contain `bin`. */
  readonly installations?: readonly string[];
}

interface FoundClient {
  readonly bin: string;
  readonly major: number;
}

/** A client for the database at this address. The password is in its environment, because every user can read command lines. */
export async function localPostgresClient(url: string, search: ClientSearch = {}): Promise<PostgresClient> {
  const found = await findClients(search);
  const [newest] = found;
  if (newest === undefined) throw new Error(missing('PostgreSQL'));
  const connection = await withTrustedCertificates(connectionVariables(url), search.env ?? {});
  const client = ({ bin }: FoundClient) =>
    new PostgresClient((program) => ({
      file: join(bin, program),
      args: [],
      env: { PATH: process.env['PATH'], LC_ALL: 'C', ...connection },
    }));
  // Every version of psql can ask for the version of the server.
  const number = Number(await client(newest).query(`select current_setting('server_version_num')`));
  const major = Math.floor(number / 10_000);
  // The program of the same version comes first: an older server may not understand what a newer one writes.
  const best = found.findLast((one) => one.major >= major);
  if (best === undefined) throw new Error(missing(`PostgreSQL ${major}`));
  return client(best);
}

/** The programs trust the same certificates as the services. They read them only from a file. */
async function withTrustedCertificates(
  variables: Record<string, string>,
  env: NonNullable<ClientSearch['env']>,
): Promise<Record<string, string>> {
  const { PGSSLMODE: mode, PGSSLROOTCERT: given } = variables;
  if (mode === undefined || given !== undefined) return variables;
  const ca = await givenValue(env, 'WHOOSH_DATABASE_SSL_CA');
  if (ca === undefined && mode !== 'verify-full') return variables;
  const file = join(cacheDirectory, 'database-ca.pem');
  await mkdir(cacheDirectory, { recursive: true });
  await writeFile(file, ca ?? getCACertificates().join('\n'));
  return { ...variables, PGSSLROOTCERT: file };
}

function missing(wanted: string): string {
  return (
    `No usable ${PROGRAMS.join(', ')} for ${wanted} was found. Install them from apt.postgresql.org or conda-forge, ` +
    `or set POSTGRES_BIN to their folder. The npm package with the embedded server does not contain them.`
  );
}

/** The newest comes first. */
async function findClients({
  env = process.env,
  installations = [...INSTALLATIONS, join(cacheDirectory, 'postgres-conda-forge-*')],
}: ClientSearch): Promise<FoundClient[]> {
  const chosen = env['POSTGRES_BIN'];
  const installed = await Array.fromAsync(glob([...installations]), (folder) => join(folder, 'bin'));
  // Of equal versions, the last one is used. On Debian, the PATH has a script that chooses a version itself.
  const folders = chosen ? [chosen] : [...pathFolders(env['PATH']), ...installed];
  const found = await Promise.all(folders.map(inspect));
  return found.filter((one) => one !== undefined).toSorted((a, b) => b.major - a.major);
}

async function inspect(bin: string): Promise<FoundClient | undefined> {
  const files = await Promise.all(PROGRAMS.map((name) => findExecutables(name, [bin])));
  if (files.some(({ length }) => length === 0)) return undefined;
  const version = await promisify(execFile)(join(bin, 'pg_dump'), ['--version'], {
    timeout: ANSWER_MS_MAX,
  }).catch(() => undefined);
  const major = version && parsePostgresVersion(version.stdout)?.major;
  return major === undefined ? undefined : { bin, major };
}

/** What libpq reads instead of arguments. */
export function connectionVariables(url: string): Record<string, string> {
  const { hostname, port, username, password, pathname, searchParams } = new URL(url);
  const variables = {
    PGHOST: searchParams.get('host') ?? hostname.replace(/^\[(.*)\]$/, '$1'),
    PGPORT: port,
    PGUSER: decodeURIComponent(username),
    PGPASSWORD: decodeURIComponent(password),
    PGDATABASE: decodeURIComponent(pathname.slice(1)),
    PGSSLMODE: searchParams.get('sslmode') ?? '',
    PGSSLROOTCERT: searchParams.get('sslrootcert') ?? '',
    PGSSLCERT: searchParams.get('sslcert') ?? '',
    PGSSLKEY: searchParams.get('sslkey') ?? '',
    PGCONNECT_TIMEOUT: '10',
    PGAPPNAME: 'backup',
  };
  return Object.fromEntries(Object.entries(variables).filter(([, value]) => value !== ''));
}
