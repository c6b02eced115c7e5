import { type work, type taskDetails } from '@whoosh/contracts';
import { type Connection } from '@whoosh/db';
import { type Instant } from '@whoosh/stdx';
import { sql } from 'kysely';

const AGE_MAX_MS = 7 * 24 * 3_600_000;
const TASKS_SEARCHED_MAX = 50;

/** Returns the newest results of a round on the same base branch as this task. Work on a person's pull request can have any code, so it is left out. */
export async function findLastChecks(
  db: Connection,
  repositoryId: string,
  taskId: string,
  now: Instant,
): Promise<taskDetails.CheckHistory['last'] | undefined> {
  const recent = db
    .selectFrom('tasks')
    .select('id')
    .where('repository_id', '=', repositoryId)
    .orderBy('updated_at', 'desc')
    .limit(TASKS_SEARCHED_MAX);
  const branch = db
    .selectFrom('task_attempts')
    .select('base_branch')
    .where('task_id', '=', taskId)
    .orderBy('attempt', 'desc')
    .limit(1);
  const row = await db
    .selectFrom('task_results as result')
    .innerJoin('task_attempts as work', (join) =>
      join.onRef('work.task_id', '=', 'result.task_id').onRef('work.attempt', '=', 'result.attempt'),
    )
    .select([
      sql<work.CheckResult[]>`result.checks`.as('checks'),
      sql<number | null>`(result.times->>'checks_ms')::integer`.as('ms'),
    ])
    .where('result.task_id', 'in', recent)
    .where('work.base_branch', '=', branch)
    .where('result.outcome', '=', 'done')
    .where('result.submitted_at', '>', new Date(now - AGE_MAX_MS))
    .where(sql<boolean>`result.checks <> '[]' and result.setup is null and work.request->'pull' is null`)
    // A round that has kept earlier results does not know their duration.
    .where(sql<boolean>`result.times->>'checks_ms' is distinct from '0'`)
    .orderBy('result.submitted_at', 'desc')
    .limit(1)
    .executeTakeFirst();
  return (
    row && {
      checks: row.checks.map((check) => ({ ...check, output: '', base_output: undefined })),
      ...(row.ms !== null && { duration_ms: row.ms }),
    }
  );
}
