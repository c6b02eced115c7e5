/** The column `task_attempts.merge_refusal`: why WHOOSH does not merge the ready pull request of a step. */
import { type Connection, transaction } from '@whoosh/db';
import { type Instant } from '@whoosh/stdx';
import { ofAttempt } from '../../base/row-keys.ts';
import { type AttemptKey } from '../../tasks/domain/work.ts';
import { type BriefKey, makeDue } from '../store.ts';

/** A change makes the brief due, which then asks a person. */
export async function saveRefusal(
  db: Connection,
  key: AttemptKey,
  {
    brief,
    refusal,
    now,
  }: { readonly brief: BriefKey; readonly refusal: string | null; readonly now: Instant },
): Promise<void> {
  await transaction(db, async (trx) => {
    const { numUpdatedRows } = await trx
      .updateTable('task_attempts')
      .set({ merge_refusal: refusal })
      .where(ofAttempt(key))
      .where('merge_refusal', 'is distinct from', refusal)
      .executeTakeFirstOrThrow();
    if (numUpdatedRows > 0) await makeDue(trx, brief, now);
  });
}

/** By the id of the task, for its present attempt. */
export async function listRefusals(db: Connection, taskIds: readonly string[]): Promise<Map<string, string>> {
  if (taskIds.length === 0) return new Map();
  const rows = await db
    .selectFrom('task_attempts as work')
    .innerJoin('tasks', (join) =>
      join.onRef('tasks.id', '=', 'work.task_id').onRef('tasks.attempt', '=', 'work.attempt'),
    )
    .select(['work.task_id', 'work.merge_refusal'])
    .where('work.task_id', 'in', taskIds)
    .execute();
  return new Map(
    rows.flatMap(({ task_id: id, merge_refusal: refusal }) => (refusal === null ? [] : [[id, refusal]])),
  );
}
