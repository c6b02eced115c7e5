import { pageOfRows, SORT_ORDERS } from '@whoosh/contracts';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { mergePage } from './merge-page.ts';

test.each(SORT_ORDERS)(
  'all pages together have every item of both sources once, the %s first',
  async (sort) => {
    const ids = fc.uniqueArray(fc.uuid(), { maxLength: 20 });
    const isBefore = (a: string, b: string) => (sort === 'newest' ? a > b : a < b);
    const sorted = (list: readonly { id: string }[]) =>
      list.toSorted((a, b) => (isBefore(a.id, b.id) ? -1 : 1));
    await fc.assert(
      fc.property(
        ids,
        fc.integer({ min: 0, max: 20 }),
        fc.integer({ min: 1, max: 7 }),
        (all, split, limit) => {
          const items = all.map((id) => ({ id }));
          const stored = sorted(items.slice(0, split));
          const added = items.slice(split);
          const listed: { id: string }[] = [];
          let cursor: string | undefined;
          do {
            const before = cursor;
            const rows = stored.filter(({ id }) => before === undefined || isBefore(before, id));
            const page = mergePage(pageOfRows(rows.slice(0, limit + 1), limit), added, {
              cursor,
              limit,
              sort,
            });
            expect(page.items.length).toBeLessThanOrEqual(limit);
            listed.push(...page.items);
            cursor = page.nextCursor ?? undefined;
          } while (cursor !== undefined);
          expect(listed).toEqual(sorted(items));
        },
      ),
    );
  },
);
