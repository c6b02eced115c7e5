import { type tasks as contract } from '@whoosh/contracts';
import { batched, type DB } from '@whoosh/db';
import { type Kysely } from 'kysely';
import { noSuchTask, type TaskStore } from '../../tasks/store.ts';

interface Dependencies {
  readonly db: Kysely<DB>;
  readonly tasks: TaskStore;
}

export function getTask({ db, tasks }: Dependencies) {
  const read = batched(async (ids: readonly string[]) => {
    const found = await tasks.withBodies(db, [...new Set(ids)]);
    return ids.map((id) => found.find((task) => task.id === id));
  });
  return async ({ id }: { id: string }): Promise<contract.TaskWithBody> => {
    const task = await read(id.toLowerCase());
    if (task === undefined) throw noSuchTask(id);
    return task;
  };
}
