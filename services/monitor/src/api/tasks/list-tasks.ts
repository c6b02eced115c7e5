import { type HandlerOf } from '@whoosh/bus';
import { type tasks as contract } from '@whoosh/contracts';
import { type Connection } from '@whoosh/db';
import * as taskStore from '../../tasks/store.ts';

export function listTasks(db: Connection): HandlerOf<typeof contract.listTasks> {
  return async (request) => {
    const page = await taskStore.list(db, request);
    return { items: page.items.map(taskStore.taskView), next_cursor: page.nextCursor };
  };
}
