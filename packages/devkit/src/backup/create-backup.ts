import { STREAMS } from '@whoosh/contracts';
import { readGiteaServer } from '../dev/data-directory.ts';
import { type PrintLine, withProgress } from '../progress.ts';
import { NewBackupFolder } from './backup-folder.ts';
import { type Installation } from './installation.ts';
import { DATABASE_FILE, keyFingerprint, type Manifest, newManifest, SAMPLE_GITEA_FILE } from './manifest.ts';
import { REPLACED_SCHEMA } from './replaced-schema.ts';
import { hasSampleGitea, saveSampleGitea } from './sample-gitea.ts';
import { saveStream, type StreamDescription, streamDescription } from './stream-snapshot.ts';

/**
 * The streams whose messages are nowhere else. The others have events that the database can publish again, webhooks of changes that the
 * monitor also finds by polling, and beats and StatusClaims of the last hours.
 */
const SAVED_STREAMS = [STREAMS.WHOOSH_DEAD.name, STREAMS.WHOOSH_TRANSCRIPTS.name] as const;

/** A migration waits for this lock too, so it does not wait long for a backup. */
const LOCK_TIMEOUT = '30s';

export interface BackupOptions {
  /** The new folder. */
  readonly path: string;
  /** The version of the source code. */
  readonly version: string;
  readonly print: PrintLine;
}

/** Saves everything that a new installation needs to continue. WHOOSH can run meanwhile. */
export async function createBackup(
  { postgres, nats, secretKey, dataDirectory }: Installation,
  { path, version, print }: BackupOptions,
): Promise<Manifest> {
  await using folder = await NewBackupFolder.create(path);
  const [schema, installation, hasConnection] = await describeDatabase(postgres);
  const createdAt = new Date().toISOString();
  // First the database: what follows may be newer. A restored service handles a message again, but it cannot find a lost one.
  await withProgress(
    'saving the database',
    () =>
      folder.write(DATABASE_FILE, (output) =>
        postgres.run(
          'pg_dump',
          [
            '--format=custom',
            `--exclude-schema=${REPLACED_SCHEMA}`,
            '--no-owner',
            '--no-privileges',
            `--lock-wait-timeout=${LOCK_TIMEOUT}`,
          ],
          { output },
        ),
      ),
    { print },
  );
  const streams: Record<string, StreamDescription> = {};
  for (const name of SAVED_STREAMS) {
    if ((await streamDescription(nats, name)) === undefined) continue;
    const file = `${name}.stream`;
    await withProgress(
      `saving the stream ${name}`,
      () =>
        folder.write(file, async (output) => {
          streams[file] = await saveStream(nats, name, async (part) => {
            if (!output.write(part)) await new Promise((done) => output.once('drain', done));
          });
        }),
      { print },
    );
  }
  // Newer than the database too, like a real Gitea.
  if (dataDirectory !== undefined && hasSampleGitea(dataDirectory)) {
    await withProgress(
      'saving the sample Gitea server',
      () => folder.write(SAMPLE_GITEA_FILE, (output) => saveSampleGitea(dataDirectory, output)),
      { print },
    );
  }
  const manifest = newManifest({
    created_at: createdAt,
    whoosh: version,
    schema,
    installation,
    gitea_server: dataDirectory === undefined ? undefined : await readGiteaServer(dataDirectory),
    secret_key: hasConnection && secretKey !== undefined ? keyFingerprint(secretKey) : null,
    files: folder.files,
    streams,
  });
  await folder.complete(manifest);
  return manifest;
}

async function describeDatabase(postgres: Installation['postgres']): Promise<[number, string, boolean]> {
  if ((await postgres.query(`select to_regclass('schema_migrations') is null`)) === 't')
    throw new Error('This database has no data of WHOOSH.');
  const [version, isDirty] = (await postgres.query('select version, dirty from schema_migrations')).split(
    '|',
  );
  if (isDirty !== 'f')
    throw new Error('A migration of this database has failed. Repair it first: see `make migrate-version`.');
  const [id = '', connections] = (
    await postgres.query('select id, (select count(*) from gitea_connection) from installation')
  ).split('|');
  return [Number(version), id, connections !== '0'];
}
