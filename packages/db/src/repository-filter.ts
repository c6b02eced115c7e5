import { type RawBuilder, sql } from 'kysely';

/**
 * The condition for the request field `repository_ids`: whether the column has one of these ids. Without ids it is true. A row whose
 * repository is not known yet is in none.
 */
export function isInRepositories(column: string, ids: readonly string[] | undefined): RawBuilder<boolean> {
  return ids === undefined ? sql`true` : sql`${sql.ref(column)} = any(${[...ids]}::uuid[])`;
}
