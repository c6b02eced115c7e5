/** The table `kickoffs`: the first council of an attempt after it has completed, and its pull request. */
import { type Connection, type Kickoffs } from '@whoosh/db';
import { type Instant } from '@whoosh/stdx';
import { sql, type Updateable } from 'kysely';
import { type BriefKey } from '../store.ts';

export interface Kickoff {
  readonly councilId: string;
  readonly branch: string;
  readonly baseBranch: string;
  readonly planPath: string | null;
  readonly pullRequest: number | null;
  readonly mergedAt: Instant | null;
}

/** The row is not due, so that a monitor of an earlier version leaves it alone: it cannot read the present forms of a plan. */
export async function addKickoff(
  db: Connection,
  { taskId, attempt }: BriefKey,
  { councilId, branch, baseBranch }: Pick<Kickoff, 'councilId' | 'branch' | 'baseBranch'>,
  now: Instant,
): Promise<void> {
  await db
    .insertInto('kickoffs')
    .values({
      council_id: councilId,
      task_id: taskId,
      attempt,
      branch,
      base_branch: baseBranch,
      created_at: new Date(now),
    })
    .onConflict((conflict) => conflict.column('council_id').doNothing())
    .execute();
}

/** The kickoffs of a task up to this attempt, newest first. */
export async function listKickoffs(
  db: Connection,
  { taskId, attempt }: BriefKey,
): Promise<(Kickoff & BriefKey)[]> {
  const rows = await db
    .selectFrom('kickoffs')
    .selectAll()
    .where('task_id', '=', taskId)
    .where('attempt', '<=', attempt)
    .orderBy('attempt', 'desc')
    .orderBy('created_at')
    .execute();
  return rows.map((row) => ({
    taskId,
    attempt: row.attempt,
    councilId: row.council_id,
    branch: row.branch,
    baseBranch: row.base_branch,
    planPath: row.plan_path,
    pullRequest: row.pull_request,
    mergedAt: row.merged_at?.getTime() ?? null,
  }));
}

export async function findKickoff(db: Connection, key: BriefKey): Promise<Kickoff | undefined> {
  return (await listKickoffs(db, key)).find(({ attempt }) => attempt === key.attempt);
}

export async function changeKickoff(
  db: Connection,
  councilId: string,
  change: Updateable<Kickoffs>,
): Promise<void> {
  await db.updateTable('kickoffs').where('council_id', '=', councilId).set(change).execute();
}

/** During a rolling update, a monitor of an earlier version makes kickoffs due, and knows no briefs. This makes their briefs due instead. */
export async function adoptDueKickoffs(db: Connection, now: Instant): Promise<void> {
  await sql`
    with due as (update kickoffs set due_at = null where due_at is not null returning task_id, attempt, created_at)
    insert into briefs (task_id, attempt, due_at, created_at)
    select task_id, attempt, ${new Date(now)}::timestamptz, min(created_at) from due group by task_id, attempt
    on conflict (task_id, attempt) do update set due_at = excluded.due_at where briefs.ended_at is null`.execute(
    db,
  );
}
