import { type Connection, isInRepositories } from '@whoosh/db';

/** Finds the task or repository with this id, for its history. */
export function findEntities(db: Connection) {
  return async (id: string, repositoryIds?: readonly string[]) => {
    const task = await db
      .selectFrom('tasks')
      .select(['repository', 'number', 'title'])
      .where('id', '=', id)
      .where(isInRepositories('repository_id', repositoryIds))
      .executeTakeFirst();
    if (task !== undefined) {
      const { repository, number, title } = task;
      return [{ id, name: repository === null || number === null ? title : `${repository}#${number}` }];
    }
    return await db
      .selectFrom('repositories')
      .select(['id', 'full_name as name'])
      .where('id', '=', id)
      .where(isInRepositories('id', repositoryIds))
      .execute();
  };
}
