import { type Connection, isInRepositories } from '@whoosh/db';

/** Finds a team by its id, or the teams of a task, for their history. */
export function findTeams(db: Connection) {
  return async (id: string, repositoryIds?: readonly string[]) =>
    await db
      .selectFrom('teams')
      .select(['id', 'name'])
      .where((where) => where.or([where('id', '=', id), where('task_id', '=', id)]))
      .where(isInRepositories('teams.repository_id', repositoryIds))
      .execute();
}
