/** The table `later_heads`, with one row per attempt. Only the reconciliation of that attempt writes it. */
import { type Connection } from '@whoosh/db';
import { ofAttempt } from '../../base/row-keys.ts';
import { type AttemptKey } from '../../tasks/domain/work.ts';
import { type StoredHead } from '../domain/later-head.ts';

export async function find(db: Connection, key: AttemptKey): Promise<StoredHead | undefined> {
  const row = await db.selectFrom('later_heads').selectAll().where(ofAttempt(key)).executeTakeFirst();
  // Only `save` writes the JSON columns.
  return (
    row && {
      commit: row.commit,
      baseBranch: row.base_branch,
      mergedInto: row.merged_into as string[],
      checks: (row.checks as StoredHead['checks'] | null) ?? undefined,
      acceptance: (row.acceptance as StoredHead['acceptance'] | null) ?? undefined,
      inputs: (row.inputs as StoredHead['inputs'] | null) ?? undefined,
      renewal: (row.renewal as StoredHead['renewal'] | null) ?? undefined,
      runId: row.run_id,
      runs: row.runs,
      at: row.seen_at.getTime(),
    }
  );
}

export async function save(db: Connection, { taskId, attempt }: AttemptKey, head: StoredHead): Promise<void> {
  const values = {
    commit: head.commit,
    base_branch: head.baseBranch,
    merged_into: JSON.stringify(head.mergedInto),
    checks: head.checks === undefined ? null : JSON.stringify(head.checks),
    acceptance: head.acceptance === undefined ? null : JSON.stringify(head.acceptance),
    inputs: head.inputs === undefined ? null : JSON.stringify(head.inputs),
    renewal: head.renewal === undefined ? null : JSON.stringify(head.renewal),
    run_id: head.runId,
    runs: head.runs,
    seen_at: new Date(head.at),
  };
  await db
    .insertInto('later_heads')
    .values({ task_id: taskId, attempt, ...values })
    .onConflict((conflict) => conflict.columns(['task_id', 'attempt']).doUpdateSet(values))
    .execute();
}
