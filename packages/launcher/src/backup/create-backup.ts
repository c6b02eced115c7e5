import { type Writable } from 'node:stream';
import { STREAMS } from '@whoosh/contracts';
import { commandLine, type PrintLine, withProgress } from '@whoosh/servers/messages';
import { readGiteaServer } from '../run/data-directory.ts';
import { NewBackupFolder } from './backup-folder.ts';
import { type Installation } from './installation.ts';
import { isPermissionViolation } from './jetstream-request.ts';
import {
  DATABASE_FILE,
  keyFingerprint,
  type Manifest,
  newManifest,
  SAMPLE_GITEA_FILE,
  WAITING_EVENTS_FILE,
} from './manifest.ts';
import { REPLACED_SCHEMA } from './replaced-schema.ts';
import { hasSampleGitea, saveSampleGitea } from './sample-gitea.ts';
import { saveStream, type StreamDescription, streamDescription } from './stream-snapshot.ts';
import { saveWaitingEvents } from './waiting-events.ts';

/**
 * The streams whose messages are nowhere else. The others have events that the database can publish again, webhooks of changes that the
 * monitor also finds by polling, and beats and StatusClaims of the last hours.
 */
const SAVED_STREAMS = [STREAMS.WHOOSH_DEAD.name, STREAMS.WHOOSH_TRANSCRIPTS.name] as const;

/** A migration waits for this lock too, so it does not wait long for a backup. */
const LOCK_TIMEOUT = '30s';
const ATTEMPTS_MAX = 3;

export interface BackupOptions {
  /** The new folder. */
  readonly path: string;
  /** The version of WHOOSH that has written the data. */
  readonly version: string;
  readonly print: PrintLine;
}

/** Saves everything that a new installation needs to continue. WHOOSH can run meanwhile. */
export async function createBackup(
  installation: Installation,
  { path, version, print }: BackupOptions,
): Promise<Manifest> {
  const { postgres, secretKey, dataDirectory } = installation;
  await using folder = await NewBackupFolder.create(path);
  const [schema, id, hasEncrypted] = await describeDatabase(postgres);
  const createdAt = new Date().toISOString();
  const saved = await saveWithAllDeadLetters(installation, folder, print);
  // Gitea is saved after the database, because the monitor catches up with a newer Gitea.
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
    installation: id,
    gitea_server: dataDirectory === undefined ? undefined : await readGiteaServer(dataDirectory),
    secret_key: hasEncrypted && secretKey !== undefined ? keyFingerprint(secretKey) : null,
    files: folder.files,
    ...saved,
  });
  await folder.complete(manifest);
  return manifest;
}

type SavedData = Pick<Manifest, 'streams' | 'receivers'>;

/** A dead letter that is replayed meanwhile reaches the database after the dump, and leaves its stream before the snapshot. Then this saves again. */
async function saveWithAllDeadLetters(
  installation: Installation,
  folder: NewBackupFolder,
  print: PrintLine,
): Promise<SavedData> {
  const countRemoved = async () => {
    const stream = await streamDescription(installation.nats, STREAMS.WHOOSH_DEAD.name);
    return stream === undefined ? 0 : stream.state.last_seq - stream.state.messages;
  };
  for (let attempt = 1; ; attempt += 1) {
    const before = await countRemoved();
    const saved = await saveData(installation, folder, print);
    if ((await countRemoved()) === before) return saved;
    if (attempt === ATTEMPTS_MAX) {
      print('  ! The backup can lack dead letters that were replayed while it ran. Make another one later.');
      return saved;
    }
    print('  … saving again, because a dead letter was replayed or deleted meanwhile');
  }
}

async function saveData(
  { postgres, nats }: Installation,
  folder: NewBackupFolder,
  print: PrintLine,
): Promise<SavedData> {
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
            // The archives of installs are a cache.
            '--no-unlogged-table-data',
            '--no-owner',
            '--no-privileges',
            `--lock-wait-timeout=${LOCK_TIMEOUT}`,
          ],
          { output },
        ),
      ),
    { print },
  );
  // Before the dead letters: an event that stops waiting meanwhile is delivered, or it is a dead letter.
  const receivers = await saveReceivers(nats, folder, print);
  const streams: Record<string, StreamDescription> = {};
  for (const name of SAVED_STREAMS) {
    if ((await streamDescription(nats, name)) === undefined) continue;
    const file = `${name}.stream`;
    await withProgress(
      `saving the stream ${name}`,
      () =>
        folder.write(file, async (output) => {
          streams[file] = await saveStream(nats, name, writerOf(output));
        }),
      { print },
    );
  }
  return { streams, receivers };
}

/** Before an update, NATS still has the permissions of the older version. The backup must work then too. */
async function saveReceivers(
  nats: Installation['nats'],
  folder: NewBackupFolder,
  print: PrintLine,
): Promise<Manifest['receivers']> {
  let receivers: Manifest['receivers'];
  const fill = async (output: Writable) => {
    try {
      receivers = await saveWaitingEvents(nats, writerOf(output));
    } catch (cause) {
      if (!isPermissionViolation(cause)) throw cause;
      print(
        '  ! The events that wait for receivers of webhooks are not saved, because the NATS user `setup` may not read them. Give NATS the permissions of deploy/nats-server.conf.',
      );
    }
  };
  await withProgress('saving the events for receivers', () => folder.write(WAITING_EVENTS_FILE, fill), {
    print,
  });
  return receivers;
}

function writerOf(output: Writable): (part: Uint8Array | string) => Promise<void> {
  return async (part) => {
    if (!output.write(part)) await new Promise((done) => output.once('drain', done));
  };
}

async function describeDatabase(postgres: Installation['postgres']): Promise<[number, string, boolean]> {
  if ((await postgres.query(`select to_regclass('schema_migrations') is null`)) === 't')
    throw new Error('This database has no data of WHOOSH.');
  const [version, isDirty] = (await postgres.query('select version, dirty from schema_migrations')).split(
    '|',
  );
  if (isDirty !== 'f')
    throw new Error(
      `A migration of this database has failed. Repair it first: see ${commandLine('migrate')}.`,
    );
  if ((await postgres.query(`select to_regclass('gitea_connection') is null`)) === 't')
    throw new Error(
      `This database has the schema ${version}, which is too old for a backup. Copy the data folder instead, or migrate first with ${commandLine('up')}.`,
    );
  return [
    Number(version),
    await postgres.query('select id from installation'),
    await hasEncryptedData(postgres),
  ];
}

/** The name of each encrypted column begins with `sealed`, in every version of the schema. */
async function hasEncryptedData(postgres: Installation['postgres']): Promise<boolean> {
  const condition = await postgres.query(
    `select string_agg(format('exists (select from %I where %I is not null)', table_name, column_name), ' or ')
     from information_schema.columns where table_schema = current_schema() and column_name like 'sealed%'`,
  );
  return (await postgres.query(`select ${condition}`)) === 't';
}
