/** The rows of `pull_outcomes` for the results of project branches. Their steps have the same `brief_id`. */
import { type Connection } from '@whoosh/db';
import { sql } from 'kysely';
import { ofAttempt } from '../../base/row-keys.ts';
import { type DueOutcome, type Outcome } from './outcome-store.ts';

export type DueResult = Omit<DueOutcome, 'seen'>;

/** A branch that a person has merged by hand counts as merged, although its pull request is closed. */
export async function listDueResults(db: Connection, limit: number): Promise<DueResult[]> {
  const { rows } = await sql<DueResult>`
    select briefs.task_id as "taskId", briefs.attempt, shown.repository_id as "repositoryId", gitea_id::float8 as "giteaId",
      (project_branch #>> '{result,view,number}')::int as "pullRequest", present.state
    from briefs
    join task_attempts using (task_id, attempt)
    left join pull_outcomes known using (task_id, attempt)
    join brief_views shown on shown.id = briefs.task_id
    join repositories on repositories.id = shown.repository_id
    cross join lateral (select case
      when project_branch ->> 'state' = 'merged' then 'merged'
      when project_branch ->> 'state' = 'abandoned' or (view ->> 'attempt')::int > briefs.attempt
        or view #>> '{result,state}' = 'closed' then 'closed' end as state) present
    where project_branch #>> '{result,view,number}' is not null and present.state is distinct from known.state
    limit ${limit}`.execute(db);
  return rows;
}

/** A person can also push to the project branch, so only a changed step tells whether the result is changed. */
export async function saveResult(
  db: Connection,
  due: DueResult,
  { openedAt, endedAt }: Pick<Outcome, 'openedAt' | 'endedAt'>,
): Promise<void> {
  const { taskId, attempt, repositoryId, state } = due;
  await db.deleteFrom('pull_outcomes').where(ofAttempt(due)).execute();
  if (state === null) return;
  await sql`
    insert into pull_outcomes (task_id, attempt, brief_id, brief_attempt, repository_id, state, opened_at, ended_at,
      profile, is_changed, has_requested_changes)
    select ${taskId}::uuid, ${attempt}::int, ${taskId}::uuid, ${attempt}::int, ${repositoryId}::uuid, ${state}::text,
      ${openedAt === null ? null : new Date(openedAt)}::timestamptz, ${new Date(endedAt)}::timestamptz,
      (array_agg(profile order by opened_at))[1], nullif(bool_or(is_changed), false),
      coalesce(bool_or(has_requested_changes or tasks.step ->> 'corrects' = 'request'), false)
    from pull_outcomes join tasks on tasks.id = task_id where brief_id = ${taskId} and brief_attempt = ${attempt}
    on conflict do nothing`.execute(db);
}
