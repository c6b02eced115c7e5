/**
 * Conditions for the request field `repository_ids`. Without ids they are true, and with an empty list they are false. Other services
 * may read `tasks.repository_id` this way, because it never changes and tasks are never deleted.
 */
import { type RawBuilder, sql } from 'kysely';

type RepositoryIds = readonly string[] | undefined;

/** Whether the column has the id of one of the repositories. */
export function isInRepositories(column: string, ids: RepositoryIds): RawBuilder<boolean> {
  return ids === undefined ? sql`true` : sql`${sql.ref(column)} = any(${[...ids]}::uuid[])`;
}

/** Whether the column has the id of a task in one of the repositories. */
export function isTaskInRepositories(column: string, ids: RepositoryIds): RawBuilder<boolean> {
  if (ids === undefined) return sql`true`;
  const tasks = sql`select id as allowed_id from tasks where ${isInRepositories('repository_id', ids)}`;
  // Below `or` and `not`, PostgreSQL would scan a large result of `in` once for each row.
  return sql`exists (select from (${tasks}) allowed where allowed_id = ${sql.ref(column)})`;
}
