import { type repositories as contract, type ReplyOf, type RequestOf } from '@whoosh/contracts';
import { type DB } from '@whoosh/db';
import { type Kysely } from 'kysely';
import { repositoryView, type RepositoryStore } from '../store.ts';

export function listRepositories(db: Kysely<DB>, repositories: RepositoryStore) {
  return async (
    request: RequestOf<typeof contract.listRepositories>,
  ): Promise<ReplyOf<typeof contract.listRepositories>> => {
    const page = await repositories.list(db, request);
    return { items: page.items.map(repositoryView), next_cursor: page.nextCursor };
  };
}
