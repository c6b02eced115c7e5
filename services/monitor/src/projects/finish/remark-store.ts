import { type work } from '@whoosh/contracts';
import { type Connection } from '@whoosh/db';

/** The findings of the last review of each task, by its id. */
export async function readLastFindings(
  db: Connection,
  taskIds: readonly string[],
): Promise<Map<string, work.Finding[]>> {
  if (taskIds.length === 0) return new Map();
  const rows = await db
    .selectFrom('task_results')
    .distinctOn('task_id')
    .select(['task_id', 'findings'])
    .where('task_id', 'in', taskIds)
    .where('outcome', 'in', ['approved', 'changes_requested'])
    .orderBy('task_id')
    .orderBy('attempt', 'desc')
    .orderBy('round', 'desc')
    .execute();
  // Only `workStore.addResult` writes this column.
  return new Map(rows.map((row) => [row.task_id, row.findings as work.Finding[]]));
}
