/** The rule `isDue` of `@whoosh/stdx` for rows, and how long they wait. */
import { type Backoff, type Instant } from '@whoosh/stdx';
import { type RawBuilder, sql, type SqlBool } from 'kysely';
import { OPEN_INTERVAL_MS, RETRY_DELAY } from './domain/planned-time.ts';

/** The clocks of two replicas differ by less, so one does not take what the other has just taken. */
const REPLICA_CLOCKS_MS = 60_000;

/** @param time the column with the planned time */
export function isRowDue(time: string, now: Instant, longestWaitMs: RawBuilder<number>): RawBuilder<SqlBool> {
  const planned = sql.ref(time);
  const latest = timeAfter(now + REPLICA_CLOCKS_MS, longestWaitMs);
  return sql`(${planned} <= ${new Date(now)}::timestamptz or ${planned} > ${latest})`;
}

export function timeAfter(now: Instant, waitMs: RawBuilder<number>): RawBuilder<Date> {
  return sql`${new Date(now)}::timestamptz + interval '1 ms' * ${waitMs}`;
}

/** As `backoffCeilingMs` of `@whoosh/stdx`. Before the first failure, it is the shortest wait. */
export function retryWaitMs({ baseMs, maxMs }: Backoff, failures: RawBuilder<number>): RawBuilder<number> {
  return sql`least(${maxMs}::int, ${baseMs}::int * power(2, least(greatest(${failures}, 1), 20) - 1))`;
}

/**
 * The longest wait of a reconciliation or a comment.
 *
 * @param failures the column that counts the failures in a row
 */
export function reconcileWaitMs(failures: string): RawBuilder<number> {
  const count = sql.ref<number>(failures);
  return sql`case when ${count} = 0 then ${OPEN_INTERVAL_MS}::int else ${retryWaitMs(RETRY_DELAY, count)} end`;
}

/** The rows of a removed repository stay due, but no job takes them. */
export function isInPresentRepository(taskId: string): RawBuilder<SqlBool> {
  return sql`(select (select removed_at is null from repositories where id = tasks.repository_id) from tasks where id = ${sql.ref(taskId)})`;
}
