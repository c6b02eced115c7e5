/** `manifest.json`: what a backup contains, and which WHOOSH can restore it. */
import { createHmac } from 'node:crypto';
import { type StreamDescription } from './stream-snapshot.ts';
import { type SavedReceivers } from './waiting-events.ts';

export const MANIFEST_FILE = 'manifest.json';
export const DATABASE_FILE = 'database.dump';
export const WAITING_EVENTS_FILE = 'waiting-events.jsonl';
/** Only in a backup of a run with the sample Gitea server. */
export const SAMPLE_GITEA_FILE = 'sample-gitea.tar';

const FORMAT = 1;

export interface BackupFile {
  readonly bytes: number;
  readonly sha256: string;
}

export interface Manifest {
  readonly format: number;
  readonly created_at: string;
  /** The version of WHOOSH that has written the data. */
  readonly whoosh: string;
  /** The newest migration of the database. */
  readonly schema: number;
  readonly installation: string;
  /** The Gitea server that the data belongs to. Only in a backup of `make run-dev`. */
  readonly gitea_server?: string | undefined;
  /** Identifies the key that encrypts the stored tokens, keys and secrets, without revealing it. Null when there are none. */
  readonly secret_key: string | null;
  readonly files: Readonly<Record<string, BackupFile>>;
  /** By the name of the file. */
  readonly streams: Readonly<Record<string, StreamDescription>>;
  /** Missing without receivers of webhooks, and in backups of older versions. Those versions ignore it. */
  readonly receivers?: SavedReceivers | undefined;
}

export function newManifest(content: Omit<Manifest, 'format'>): Manifest {
  return { format: FORMAT, ...content };
}

/** Throws when this version of WHOOSH cannot restore the backup. */
export function parseManifest(text: string, newestSchema: number): Manifest {
  let manifest: Partial<Manifest>;
  try {
    manifest = JSON.parse(text) as Partial<Manifest>;
  } catch (cause) {
    throw new Error(`${MANIFEST_FILE} of this backup is damaged.`, { cause });
  }
  const { format, schema, files } = manifest;
  const isNewer = (format ?? FORMAT) > FORMAT || (schema ?? 0) > newestSchema;
  if (isNewer) {
    throw new Error(
      `A newer WHOOSH (${manifest.whoosh}) has made this backup: its database has the migration ${schema}, and this version knows ${newestSchema}. Update WHOOSH, then restore again.`,
    );
  }
  if (format !== FORMAT || schema === undefined || files?.[DATABASE_FILE] === undefined)
    throw new Error(`${MANIFEST_FILE} is not the one of a WHOOSH backup.`);
  return manifest as Manifest;
}

const FINGERPRINT_DIGITS = 16;

export function keyFingerprint(key: string): string {
  return createHmac('sha256', key).update('whoosh backup').digest('hex').slice(0, FINGERPRINT_DIGITS);
}
