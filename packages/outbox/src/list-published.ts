import { publishedEvents, type ReplyOf, type RequestOf } from '@whoosh/contracts';
import { type Connection } from '@whoosh/db';
import { sql } from 'kysely';
import { type OutboxService, outboxTable } from './tables.ts';

type Call = typeof publishedEvents.monitor;

/** The size of all messages in one page. A reply must stay below the 1 MB of NATS. */
const PAGE_BYTES_MAX = 900_000;

/** Serves the published events of one outbox. Leaves out a message that fits in no reply: the relay has stored it as a dead letter. */
export function listPublished(db: Connection, service: OutboxService) {
  return async ({ subjects, since, ids, cursor = '0' }: RequestOf<Call>): Promise<ReplyOf<Call>> => {
    const pattern = subjects.join('|').replaceAll('.', '\\.').replaceAll('*', '[^.]+').replaceAll('>', '.+');
    const published = db
      .selectFrom(outboxTable(service))
      .select(['id', 'seq', 'created_at', 'published_at', sql<Date>`now()`.as('now')])
      .$if(ids !== undefined, (query) =>
        query
          .select(['subject', 'headers', 'body'])
          .where((is) => is('id', '=', is.fn.any(is.val(ids ?? [])))),
      )
      .where('published_at', '>=', new Date(since))
      .where('seq', '>', cursor)
      .where('subject', '~', `^(${pattern})$`)
      .orderBy('seq')
      .limit(publishedEvents.PAGE_ITEMS_MAX);
    const rows = await published.execute();
    const items: ReplyOf<Call>['items'] = [];
    let bytes = 0;
    let last = cursor;
    for (const { id, seq, created_at, published_at, subject, headers, body } of rows) {
      const item = {
        id,
        created_at: created_at.toISOString(),
        published_at: (published_at ?? created_at).toISOString(),
        ...(subject !== undefined && {
          message: { subject, headers: headers as Record<string, string>, body },
        }),
      };
      const size = Buffer.byteLength(JSON.stringify(item));
      if (size <= PAGE_BYTES_MAX) {
        bytes += size;
        if (bytes > PAGE_BYTES_MAX) break;
        items.push(item);
      }
      last = seq;
    }
    const hasMore = bytes > PAGE_BYTES_MAX || rows.length === publishedEvents.PAGE_ITEMS_MAX;
    return { items, next_cursor: hasMore ? last : null, listed_at: rows[0]?.now.toISOString() };
  };
}
