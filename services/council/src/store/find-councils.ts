import { type DB, isInRepositories } from '@whoosh/db';
import { type Kysely } from 'kysely';

/** Finds a council by its id, or the councils of a task, for their history. */
export function findCouncils(db: Kysely<DB>) {
  return async (id: string, repositoryIds?: readonly string[]) =>
    await db
      .selectFrom('councils')
      .select(['id', 'title as name'])
      .where((where) => where.or([where('id', '=', id), where('task_id', '=', id)]))
      .where(isInRepositories('councils.repository_id', repositoryIds))
      .execute();
}
