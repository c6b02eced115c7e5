import { type repositories as contract, type ReplyOf, type RequestOf } from '@whoosh/contracts';
import { type DB } from '@whoosh/db';
import { type Kysely } from 'kysely';
import { type RepositoryStore } from '../store.ts';
import { type SyncLogStore } from '../sync-log-store.ts';

export function repositoryLogs(db: Kysely<DB>, repositories: RepositoryStore, logs: SyncLogStore) {
  return async (
    request: RequestOf<typeof contract.repositoryLogs>,
  ): Promise<ReplyOf<typeof contract.repositoryLogs>> => {
    await repositories.get(db, request.id);
    const page = await logs.list(db, request);
    return { items: page.items, next_cursor: page.nextCursor };
  };
}
