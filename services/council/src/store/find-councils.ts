import { type Connection, isInRepositories } from '@whoosh/db';

/** Finds a council by its id, or the councils of a task, for their history. */
export function findCouncils(db: Connection) {
  return async (id: string, repositoryIds?: readonly string[]) =>
    await db
      .selectFrom('councils')
      .select(['id', 'title as name'])
      .where((where) => where.or([where('id', '=', id), where('task_id', '=', id)]))
      .where(isInRepositories('councils.repository_id', repositoryIds))
      .execute();
}
