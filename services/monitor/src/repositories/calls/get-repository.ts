import { type repositories as contract } from '@whoosh/contracts';
import { type Connection } from '@whoosh/db';
import * as repositoryStore from '../store.ts';

export function getRepository(db: Connection) {
  return async ({ id }: { id: string }): Promise<contract.RepositoryView> =>
    repositoryStore.repositoryView(await repositoryStore.get(db, id));
}
