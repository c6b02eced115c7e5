import { type repositories as contract } from '@whoosh/contracts';
import { type DB } from '@whoosh/db';
import { type Kysely } from 'kysely';
import { repositoryView, type RepositoryStore } from '../store.ts';

export function getRepository(db: Kysely<DB>, repositories: RepositoryStore) {
  return async ({ id }: { id: string }): Promise<contract.RepositoryView> =>
    repositoryView(await repositories.get(db, id));
}
