/**
 * Starts one PostgreSQL with one migrated template for a whole run, and makes sure that nats-server exists
 * before the first test needs it. Removes everything at the end.
 */
import { execFile } from 'node:child_process';
import { chmod, mkdtemp, rm, statfs } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import {
  compiledProgram,
  generatedPassword,
  natsServerBinary,
  removeEmbeddedPostgresData,
  repositoryRoot,
  startEmbeddedPostgres,
  withProgress,
} from '@whoosh/servers';
import pg from 'pg';
import { type TestProject } from 'vitest/node';
import { INHERITED_VARIABLES } from './inherited-variables.ts';

declare module 'vitest' {
  export interface ProvidedContext {
    postgresUrl: string;
    postgresTemplate: string;
    /** Deleted at the end of the run. */
    temporaryDirectory: string;
  }
}

const run = promisify(execFile);
const template = 'whoosh_template';
const IN_MEMORY = '/dev/shm';
const IN_MEMORY_BYTES_MIN = 4 * 2 ** 30;

export async function setup(project: TestProject): Promise<() => Promise<void>> {
  process.env['NATS_SERVER_BIN'] = await natsServerBinary();
  const directory = await newFolder(tmpdir());
  const databases = await newFolder(await quickestPlace());
  const dataDir = join(databases, 'data');
  const server = await startEmbeddedPostgres({
    dataDir,
    user: 'postgres',
    password: generatedPassword(),
    fsync: false,
  });
  const teardown = async (): Promise<void> => {
    await server[Symbol.asyncDispose]();
    await removeEmbeddedPostgresData(dataDir);
    await rm(databases, { recursive: true, force: true });
    // The Gitea server of a worker that has just ended may still write its last files.
    await rm(directory, { recursive: true, force: true, maxRetries: 5 });
  };
  try {
    await withProgress('migrating the template database', () => makeTemplate(server.url));
  } catch (cause) {
    await teardown();
    throw cause;
  }
  project.provide('postgresUrl', server.url);
  project.provide('postgresTemplate', template);
  project.provide('temporaryDirectory', directory);
  return teardown;
}

async function newFolder(parent: string): Promise<string> {
  const folder = await mkdtemp(join(parent, 'whoosh-test-'));
  // For root, PostgreSQL and Gitea run as another user, which must be able to enter this folder.
  await chmod(folder, 0o711);
  return folder;
}

/** Each test creates and deletes the 700 files of a database. */
async function quickestPlace(): Promise<string> {
  const free = await statfs(IN_MEMORY).then(
    ({ bavail, bsize }) => bavail * bsize,
    () => 0,
  );
  return free >= IN_MEMORY_BYTES_MIN ? IN_MEMORY : tmpdir();
}

async function makeTemplate(adminUrl: string): Promise<void> {
  await query(adminUrl, [`create database ${template}`]);
  const url = new URL(adminUrl);
  url.pathname = template;
  await migrateUp(url.href);
  // PostgreSQL copies a database only if it has no connections.
  await query(adminUrl, [`alter database ${template} with allow_connections false is_template true`]);
}

/**
 * Runs the migration command, as production does. It is a process and not an import, because the tests of the
 * database package use this package.
 */
async function migrateUp(url: string): Promise<void> {
  const command = join(repositoryRoot, 'packages', 'db', 'src', 'main.ts');
  // The process must not reach a database of the developer.
  const env = { ...INHERITED_VARIABLES, WHOOSH_DATABASE_URL: url };
  await run(process.execPath, [compiledProgram(command), 'up'], { env });
}

async function query(url: string, statements: readonly string[]): Promise<void> {
  const client = new pg.Client(url);
  await client.connect();
  try {
    for (const statement of statements) await client.query(statement);
  } finally {
    await client.end();
  }
}
