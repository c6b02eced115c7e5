/** The issues whose labels must be checked again, because Gitea did not tell who has set them. */
import { sql } from 'kysely';
import { type Connection, type HasWork } from '@whoosh/db';
import { type Backoff, type Instant } from '@whoosh/stdx';
import { isRowDue, retryWaitMs, timeAfter } from '../../base/due-rows.ts';
import { ofIssue } from '../../base/row-keys.ts';

export interface DueCheck {
  readonly repositoryId: string;
  readonly number: number;
}

const RETRY: Backoff = { baseMs: 2_000, maxMs: 300_000 };

/** Plans the next check. An issue that waits already keeps its time. */
export async function add(
  db: Connection,
  repositoryId: string,
  failed: readonly { readonly number: number; readonly error: string }[],
  retryAt: Instant,
): Promise<void> {
  if (failed.length === 0) return;
  await db
    .insertInto('order_checks')
    .values(
      failed.map(({ number, error }) => ({
        repository_id: repositoryId,
        number,
        error,
        retry_at: new Date(retryAt),
      })),
    )
    .onConflict((conflict) =>
      conflict
        .columns(['repository_id', 'number'])
        .doUpdateSet((excluded) => ({ error: excluded.ref('excluded.error') })),
    )
    .execute();
}

export async function remove(db: Connection, repositoryId: string, number: number): Promise<void> {
  await db.deleteFrom('order_checks').where(ofIssue({ repositoryId, number })).execute();
}

/** The issues of a repository that wait for their next check, by number, with the last error. */
export async function waiting(db: Connection, repositoryId: string): Promise<ReadonlyMap<number, string>> {
  const rows = await db
    .selectFrom('order_checks')
    .select(['number', 'error'])
    .where('repository_id', '=', repositoryId)
    .execute();
  return new Map(rows.map(({ number, error }) => [number, error]));
}

/** Takes a due check, so that no other replica does it too. After a failure, it is due again. */
export async function takeDue(db: Connection, now: Instant): Promise<DueCheck[]> {
  return (
    db
      // In a plain subquery, PostgreSQL could take more than one.
      .with('due', (query) =>
        query
          .selectFrom('order_checks')
          .select(['repository_id', 'number'])
          .where(isRowDue('retry_at', now, retryWaitMs(RETRY, sql`failures`)))
          .orderBy('retry_at')
          .limit(1)
          .forUpdate()
          .skipLocked(),
      )
      .updateTable('order_checks')
      .from('due')
      .whereRef('order_checks.repository_id', '=', 'due.repository_id')
      .whereRef('order_checks.number', '=', 'due.number')
      .set({
        failures: sql`order_checks.failures + 1`,
        retry_at: timeAfter(now, retryWaitMs(RETRY, sql`order_checks.failures + 1`)),
      })
      .returning(['order_checks.repository_id as repositoryId', 'order_checks.number'])
      .execute()
  );
}

export const hasDueTriggerChecks: HasWork = (now) =>
  sql`exists (select from order_checks where ${isRowDue('retry_at', now, retryWaitMs(RETRY, sql`failures`))})`;
