import { type Page, type SortOrder } from '@whoosh/contracts';

interface MergeOptions {
  readonly cursor: string | undefined;
  readonly limit: number;
  readonly sort?: SortOrder | undefined;
}

/** Adds items to a page of a list. `added` has all items of the second source, the page only those that follow the cursor. */
export function mergePage<Item extends { readonly id: string }>(
  { items, nextCursor }: Page<Item>,
  added: readonly Item[],
  { cursor, limit, sort = 'newest' }: MergeOptions,
): Page<Item> {
  const isBefore = (a: string, b: string) => (sort === 'newest' ? a > b : a < b);
  const following = added.filter(({ id }) => cursor === undefined || isBefore(cursor.toLowerCase(), id));
  const all = [...items, ...following].toSorted((a, b) => (isBefore(b.id, a.id) ? 1 : -1));
  const page = all.slice(0, limit);
  const hasMore = nextCursor !== null || all.length > limit;
  return { items: page, nextCursor: hasMore ? (page.at(-1)?.id ?? null) : null };
}
