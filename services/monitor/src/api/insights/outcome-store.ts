/** The table `pull_outcomes`, and the column `task_attempts.outcome_seen`, which says whether it is up to date. */
import { type Connection, transaction } from '@whoosh/db';
import { type Instant } from '@whoosh/stdx';
import { type NotNull, sql } from 'kysely';
import { type AttemptKey } from '../../tasks/domain/work.ts';

export interface DueOutcome extends AttemptKey {
  readonly repositoryId: string;
  readonly giteaId: number;
  readonly pullRequest: number;
  /** The end that the task has stored. Null while it takes the pull request for open. */
  readonly state: string | null;
  readonly seen: string | null;
}

export interface Outcome {
  readonly state: string;
  readonly profile: string | null;
  readonly openedAt: Instant | null;
  readonly endedAt: Instant;
  readonly isChanged: boolean | null;
}

/** The index `idx_task_attempts_outcome_due` has the same expression. */
const STORED_END = sql<string | null>`nullif(nullif(pull_request_state, 'draft'), 'open')`;

export async function listDueOutcomes(db: Connection, limit: number): Promise<DueOutcome[]> {
  const rows = await db
    .selectFrom('task_attempts as work')
    .innerJoin('tasks', 'tasks.id', 'work.task_id')
    .innerJoin('repositories', 'repositories.id', 'tasks.repository_id')
    .select(['work.task_id as taskId', 'work.attempt', 'work.pull_request as pullRequest'])
    .select(['work.outcome_seen as seen', STORED_END.as('state')])
    .select(['repositories.id as repositoryId', 'repositories.gitea_id as giteaId'])
    .where('work.branch', 'is not', null)
    .where('work.pull_request', 'is not', null)
    .where('work.outcome_seen', 'is distinct from', STORED_END)
    .orderBy('work.created_at', 'desc')
    .limit(limit)
    .$narrowType<{ pullRequest: NotNull }>()
    .execute();
  return rows.map((row) => ({ ...row, giteaId: Number(row.giteaId) }));
}

/** A task follows only the pull request of its present attempt. This makes the earlier ones due. Returns whether there are any. */
export async function markEarlierPulls(
  db: Connection,
  repositoryId: string,
  numbers: readonly number[],
): Promise<boolean> {
  if (numbers.length === 0) return false;
  const { numUpdatedRows } = await db
    .updateTable('task_attempts as work')
    .from('tasks')
    .whereRef('tasks.id', '=', 'work.task_id')
    .whereRef('work.attempt', '<', 'tasks.attempt')
    .where('tasks.repository_id', '=', repositoryId)
    .where('work.branch', 'is not', null)
    .where('work.pull_request', 'in', numbers)
    .where('work.pull_request_state', '<>', 'merged')
    // A new text each time keeps the row due when Gitea is being read at this moment.
    .set({ outcome_seen: sql`gen_random_uuid()::text` })
    .executeTakeFirstOrThrow();
  return numUpdatedRows > 0;
}

/** Without an outcome, the pull request is open. Changes nothing when another replica or a hint came first. */
export async function saveOutcome(
  db: Connection,
  due: DueOutcome,
  outcome: Outcome | undefined,
): Promise<void> {
  const key = { task_id: due.taskId, attempt: due.attempt };
  await transaction(db, async (trx) => {
    const { numUpdatedRows } = await trx
      .updateTable('task_attempts')
      .where((row) => row.and(key))
      .where('outcome_seen', 'is not distinct from', due.seen)
      .set({ outcome_seen: due.state })
      .executeTakeFirstOrThrow();
    if (numUpdatedRows === 0n) return;
    await trx
      .deleteFrom('pull_outcomes')
      .where((row) => row.and(key))
      .execute();
    if (outcome === undefined) return;
    // Earlier feedback answers a question of the agent.
    const requests = trx
      .selectFrom('task_feedback')
      .select('number')
      .where((row) => row.and(key))
      .where('kind', 'in', ['review', 'line_comment', 'comment'])
      .where('created_at', '>=', new Date(outcome.openedAt ?? 0));
    const project = sql`from task_attempts work join tasks on tasks.id = work.task_id
      join briefs on briefs.task_id = (tasks.step ->> 'brief_id')::uuid and briefs.project_branch ->> 'name' = work.base_branch
      where work.task_id = ${due.taskId} and work.attempt = ${due.attempt} limit 1`;
    await trx
      .insertInto('pull_outcomes')
      .values((row) => ({
        ...key,
        repository_id: due.repositoryId,
        brief_id: sql<string | null>`(select briefs.task_id ${project})`,
        brief_attempt: sql<number | null>`(select briefs.attempt ${project})`,
        profile: outcome.profile,
        state: outcome.state,
        opened_at: outcome.openedAt === null ? null : new Date(outcome.openedAt),
        ended_at: new Date(outcome.endedAt),
        is_changed: outcome.isChanged,
        has_requested_changes: row.exists(requests).$castTo<boolean>(),
      }))
      .execute();
  });
}
