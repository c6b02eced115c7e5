import { type briefs } from '@whoosh/contracts';
import { type Connection } from '@whoosh/db';
import { type Instant } from '@whoosh/stdx';
import { sql } from 'kysely';
import { type BriefKey, makeDue } from '../store.ts';
import { reviewItemBody } from './domain/review-item.ts';

export interface NewReviewItem extends Partial<Pick<briefs.Point, 'author' | 'path' | 'line'>> {
  /** The same key again adds nothing. */
  readonly key: string;
  readonly kind: briefs.Point['kind'];
  /** Text for the council. A long one loses its middle. */
  readonly body: string;
  /** The issue or pull request with its comment. */
  readonly number?: number;
}

/**
 * Stores something that a council must answer, and makes the brief due. After the merge of the plan, an amendment follows: for a failed
 * step, only up to `AUTOMATIC_AMENDMENTS_MAX` times. Only the reconciliation of this brief may call it. Returns whether the point is new.
 */
export async function addReviewItem(
  db: Connection,
  brief: BriefKey,
  { key, kind, body, author = null, path = null, line = null, number }: NewReviewItem,
  now: Instant,
): Promise<boolean> {
  const { taskId, attempt } = brief;
  const point = sql<number>`(select coalesce(max(point), 0) + 1 from brief_points where task_id = ${taskId} and attempt = ${attempt})`;
  const row = {
    point,
    source: key,
    kind,
    author,
    body: reviewItemBody(body),
    path,
    line,
    number: number ?? null,
  };
  const added = await db
    .insertInto('brief_points')
    .values({ task_id: taskId, attempt, ...row, created_at: new Date(now) })
    .onConflict((conflict) => conflict.columns(['task_id', 'attempt', 'source']).doNothing())
    .returning('point')
    .executeTakeFirst();
  if (added !== undefined) await makeDue(db, brief, now);
  return added !== undefined;
}
