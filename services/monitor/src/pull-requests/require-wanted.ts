import { type DB } from '@whoosh/db';
import { type Kysely } from 'kysely';
import { type Task } from '../tasks/domain/task.ts';
import { type WorkStore } from '../tasks/work-store.ts';

/** The task was cancelled, its next attempt has begun, or its pull request has changed, while results were published. */
export class AttemptEnded extends Error {
  override readonly name = 'AttemptEnded';
}

/** Gitea may need seconds for each response. So this comes before each change that people see. */
export async function requireWanted(
  { db, work }: { readonly db: Kysely<DB>; readonly work: WorkStore },
  { id: taskId, attempt }: Task,
): Promise<void> {
  if (!(await work.isWanted(db, { taskId, attempt }))) throw new AttemptEnded('the attempt has ended');
}
