import { type HandlerOf } from '@whoosh/bus';
import { type repositories as contract } from '@whoosh/contracts';
import { type Connection } from '@whoosh/db';
import * as repositoryStore from '../store.ts';
import * as syncLogStore from '../sync-log-store.ts';

export function repositoryLogs(db: Connection): HandlerOf<typeof contract.repositoryLogs> {
  return async (request) => {
    await repositoryStore.get(db, request.id);
    const page = await syncLogStore.list(db, request);
    return { items: page.items, next_cursor: page.nextCursor };
  };
}
