import { type HandlerOf } from '@whoosh/bus';
import { type repositories as contract } from '@whoosh/contracts';
import { type Connection } from '@whoosh/db';
import * as repositoryStore from '../store.ts';

export function listRepositories(db: Connection): HandlerOf<typeof contract.listRepositories> {
  return async (request) => {
    const page = await repositoryStore.list(db, request);
    return { items: page.items.map(repositoryStore.repositoryView), next_cursor: page.nextCursor };
  };
}
