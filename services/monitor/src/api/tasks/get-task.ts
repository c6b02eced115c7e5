import { type tasks as contract } from '@whoosh/contracts';
import { batched, type Connection } from '@whoosh/db';
import * as taskStore from '../../tasks/store.ts';

interface Dependencies {
  readonly db: Connection;
}

export function getTask({ db }: Dependencies) {
  const read = batched(async (ids: readonly string[]) => {
    const found = await taskStore.withBodies(db, [...new Set(ids)]);
    return ids.map((id) => found.find((task) => task.id === id));
  });
  return async ({ id }: { id: string }): Promise<contract.TaskWithBody> => {
    const task = await read(id.toLowerCase());
    if (task === undefined) throw taskStore.noSuchTask(id);
    return task;
  };
}
