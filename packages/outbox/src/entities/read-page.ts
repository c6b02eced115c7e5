import { checkedCursor, type Page, pageOfRows, type SortOrder } from '@whoosh/contracts';
import { type SelectQueryBuilder, sql } from 'kysely';

export interface PageOptions {
  readonly limit: number;
  /** The id of the last row on the page before. */
  readonly cursor?: string | undefined;
  readonly sort?: SortOrder | undefined;
}

/**
 * Reads one page of a list in the order of creation: the ids are UUIDs of version 7, which begin with their time. Throws the CallError
 * `invalid_argument` for an invalid cursor.
 */
export async function readPage<DB, Tables extends keyof DB, Row extends { readonly id: string }>(
  query: SelectQueryBuilder<DB, Tables, Row>,
  { limit, cursor, sort = 'newest' }: PageOptions,
): Promise<Page<Row>> {
  const last = checkedCursor(cursor);
  const [isAfter, direction] = sort === 'newest' ? [sql`<`, 'desc' as const] : [sql`>`, 'asc' as const];
  const rows = await query
    .$if(last !== undefined, (all) => all.where(sql<boolean>`id ${isAfter} ${last}`))
    .orderBy(sql`id`, direction)
    .limit(limit + 1)
    .execute();
  return pageOfRows(rows as Row[], limit);
}
