import { type DB } from '@whoosh/db';
import { type Clock } from '@whoosh/stdx';
import { type Kysely } from 'kysely';
import { type SyncLogStore } from './sync-log-store.ts';

const KEPT_MS = 30 * 24 * 60 * 60 * 1_000;
/** A busy repository writes an entry with each poll. */
const KEPT_PER_REPOSITORY = 2_000;

/** Deletes entries that are older than 30 days, and the oldest ones of a repository with more than 2,000. */
export async function trimSyncLogs(db: Kysely<DB>, logs: SyncLogStore, clock: Clock): Promise<void> {
  await logs.trim(db, { before: clock.now() - KEPT_MS, keptPerRepository: KEPT_PER_REPOSITORY });
}
