/**
 * Starts a server from each source that this machine can use, and applies the migrations. Downloading takes minutes, so the sources that
 * download run only with `TEST_DOWNLOADS=true`, and in CI.
 */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterEach, expect, test, vi } from 'vitest';
import { generatedPassword, repositoryRoot, startEmbeddedPostgres } from '../src/index.ts';
import { findExecutables, pathFolders } from '../src/install/executables.ts';
import { findPostgres } from '../src/postgres/postgres-binaries.ts';
import { condaForge } from '../src/postgres/sources/conda-forge.ts';
import { npmPackage } from '../src/postgres/sources/npm-package.ts';
import { type PostgresSource } from '../src/postgres/sources/postgres-source.ts';
import { query } from './query.ts';
import { temporaryDirectory } from './temporary-directory.ts';

const INSTALL_TIMEOUT_MS = 600_000;
const MIGRATE = join(repositoryRoot, 'packages', 'db', 'src', 'main.ts');
const isDownloading = process.env['TEST_DOWNLOADS'] === 'true' || process.env['CI'] === 'true';
const [micromamba] = await findExecutables('micromamba', pathFolders(process.env['PATH']));

afterEach(() => void vi.unstubAllEnvs());

async function checkServer(bin: string, directory: string): Promise<void> {
  vi.stubEnv('POSTGRES_BIN', bin);
  const options = { dataDir: join(directory, 'data'), user: 'postgres', password: generatedPassword() };
  await using server = await startEmbeddedPostgres({ ...options, fsync: false });
  const letters = await query(
    server.url,
    "select lower('ÄÉ') as lower, 'Z' < 'a' as is_sorted_by_code_point",
  );
  expect(letters).toEqual([{ lower: 'äé', is_sorted_by_code_point: true }]);
  const env = { PATH: process.env['PATH'], WHOOSH_DATABASE_URL: server.url };
  const { stdout } = await promisify(execFile)(process.execPath, [MIGRATE, 'up'], { env });
  expect(stdout).toMatch(/^The schema has version \d+\.$/m);
}

async function checkSource(source: PostgresSource): Promise<void> {
  await using directory = await temporaryDirectory();
  const prefix = join(directory.path, 'programs');
  await source.install(prefix, { env: process.env, print: () => {} });
  await checkServer(join(prefix, 'bin'), directory.path);
}

test('runs the PostgreSQL that the other tests use', async () => {
  await using directory = await temporaryDirectory();
  await checkServer((await findPostgres()).bin, directory.path);
});

test.runIf(isDownloading && micromamba !== undefined)(
  'runs PostgreSQL from conda-forge',
  async () => await checkSource(condaForge),
  INSTALL_TIMEOUT_MS,
);

test.runIf(isDownloading)(
  'runs PostgreSQL from the npm package',
  async () => await checkSource(npmPackage),
  INSTALL_TIMEOUT_MS,
);
