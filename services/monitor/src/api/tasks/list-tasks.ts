import { type ReplyOf, type RequestOf, type tasks as contract } from '@whoosh/contracts';
import { type DB } from '@whoosh/db';
import { type Kysely } from 'kysely';
import { taskView, type TaskStore } from '../../tasks/store.ts';

export function listTasks(db: Kysely<DB>, tasks: TaskStore) {
  return async (
    request: RequestOf<typeof contract.listTasks>,
  ): Promise<ReplyOf<typeof contract.listTasks>> => {
    const page = await tasks.list(db, request);
    return { items: page.items.map(taskView), next_cursor: page.nextCursor };
  };
}
