import { type tasks as contract } from '@whoosh/contracts';
import { type DB } from '@whoosh/db';
import { type Kysely } from 'kysely';
import { taskView, type TaskStore } from '../store.ts';
import { type WorkStore } from '../work-store.ts';

interface Dependencies {
  readonly db: Kysely<DB>;
  readonly tasks: TaskStore;
  readonly work: WorkStore;
}

export function getTask({ db, tasks, work }: Dependencies) {
  return async ({ id }: { id: string }): Promise<contract.TaskWithBody> => {
    const task = await tasks.get(db, id);
    const instructions = await work.instructions(db, { taskId: id, attempt: task.attempt });
    return { ...taskView(task), body: task.body, ...(instructions && { order: instructions }) };
  };
}
