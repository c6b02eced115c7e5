/** When each brief is due, and its plan. The monitor is the only writer of `briefs`. */
import { workRules } from '@whoosh/contracts/work-kinds';
import { type Connection, type DB, type HasWork } from '@whoosh/db';
import { type Plan } from '@whoosh/repository-rules/plans';
import { cleanText, type Instant } from '@whoosh/stdx';
import { type NotNull, type Transaction, sql } from 'kysely';
import { isRowDue, reconcileWaitMs, isInPresentRepository } from '../base/due-rows.ts';
import { type DueRow } from '../base/reconcile-due.ts';
import { ofAttempt } from '../base/row-keys.ts';
import { type Task } from '../tasks/domain/task.ts';
import { type AttemptKey } from '../tasks/domain/work.ts';

export type BriefKey = AttemptKey;

export interface DueBrief extends BriefKey, DueRow {
  readonly repositoryId: string;
  /** Gitea's id of the repository. */
  readonly giteaId: number;
  readonly defaultBranch: string;
  /** The number of the issue with the Design Brief. */
  readonly issue: number;
}

export interface StoredPlan {
  /** The last valid one. */
  readonly plan: Plan | null;
  /** The commit that was read last. */
  readonly commit: string | null;
  /** What is wrong with the plan of this commit, one line of plain text for each problem. */
  readonly problem: string | null;
}

/** Every change of a brief or of one of its steps makes the brief due, in the transaction of the change. */
export async function followTask(trx: Transaction<DB>, before: Task | undefined, task: Task): Promise<void> {
  const { id: taskId, attempt, step, updatedAt: at } = task;
  // The summary is the outcome of a reconciliation, and no cause for another one.
  if (before?.attempt === attempt && before.brief !== task.brief) return;
  if (workRules(task).leadsProject && task.number !== null) {
    await trx
      .insertInto('briefs')
      .values({ task_id: taskId, attempt, created_at: new Date(at) })
      .onConflict((conflict) => conflict.doNothing())
      .execute();
  }
  if (workRules(task).leadsProject || workRules(before).leadsProject)
    await makeDue(trx, { taskId, attempt }, at);
  if (before && workRules(before).leadsProject && before.attempt !== attempt)
    await makeDue(trx, { taskId, attempt: before.attempt }, at);
  if (step !== undefined) await makeDue(trx, { taskId: step.brief_id, attempt: step.brief_attempt }, at);
}

export async function makeDue(db: Connection, key: BriefKey, now: Instant): Promise<void> {
  await updateBrief(db, key)
    .where('ended_at', 'is', null)
    .set({ due_at: new Date(now) })
    .execute();
}

/** Makes the watched briefs of a repository due. With `all`, also those that wait for a hint. Returns how many. */
export async function makeRepositoryDue(
  db: Connection,
  repositoryId: string,
  which: 'watched' | 'all',
  now: Instant,
): Promise<number> {
  const { numUpdatedRows } = await db
    .updateTable('briefs')
    .from('tasks')
    .whereRef('tasks.id', '=', 'briefs.task_id')
    .where('tasks.repository_id', '=', repositoryId)
    .where('briefs.ended_at', 'is', null)
    .$if(which === 'watched', (query) => query.where('briefs.due_at', 'is not', null))
    .set({ due_at: new Date(now) })
    .executeTakeFirstOrThrow();
  return Number(numUpdatedRows);
}

/** The repositories with a watched brief whose plan is merged. */
export async function listBuildingRepositories(
  db: Connection,
): Promise<{ readonly id: string; readonly giteaId: number }[]> {
  const rows = await db
    .selectFrom('briefs as brief')
    .innerJoin('tasks as task', 'task.id', 'brief.task_id')
    .innerJoin('repositories as repository', 'repository.id', 'task.repository_id')
    .select(['repository.id', 'repository.gitea_id'])
    .distinct()
    .where('brief.due_at', 'is not', null)
    .where('brief.plan_commit', 'is not', null)
    .where('brief.failures', '=', 0)
    .where('repository.removed_at', 'is', null)
    .execute();
  return rows.map((row) => ({ id: row.id, giteaId: Number(row.gitea_id) }));
}

export async function listDue(db: Connection, now: Instant, limit: number): Promise<DueBrief[]> {
  const rows = await db
    .selectFrom('briefs as brief')
    .innerJoin('tasks as task', 'task.id', 'brief.task_id')
    .innerJoin('repositories as repository', 'repository.id', 'task.repository_id')
    .leftJoin('kickoffs as kickoff', (join) =>
      join.onRef('kickoff.task_id', '=', 'brief.task_id').onRef('kickoff.attempt', '=', 'brief.attempt'),
    )
    .select(['brief.task_id', 'brief.attempt', 'brief.due_at', 'brief.failures', 'kickoff.pull_request'])
    .select(['task.number', 'repository.id', 'repository.gitea_id', 'repository.default_branch'])
    .where(isRowDue('brief.due_at', now, reconcileWaitMs('brief.failures')))
    .where('repository.removed_at', 'is', null)
    .orderBy('brief.due_at')
    .limit(limit)
    .$narrowType<{ due_at: NotNull }>()
    .execute();
  return rows.map((row) => ({
    taskId: row.task_id,
    attempt: row.attempt,
    pullRequest: row.pull_request,
    failures: row.failures,
    dueAt: row.due_at.getTime(),
    repositoryId: row.id,
    giteaId: Number(row.gitea_id),
    defaultBranch: row.default_branch,
    issue: row.number ?? 0,
  }));
}

/** Plans the next reconciliation; null waits for a hint. Keeps a time that was set since the brief was read. */
export async function reconciled(db: Connection, due: DueBrief, nextAt: Instant | null): Promise<void> {
  await updateBrief(db, due)
    .where('due_at', '=', new Date(due.dueAt))
    .set({ due_at: nextAt === null ? null : new Date(nextAt), failures: 0, last_error: null })
    .execute();
}

export async function reconcileFailed(
  db: Connection,
  key: BriefKey,
  reason: string,
  retryAt: Instant,
): Promise<void> {
  await updateBrief(db, key)
    .set((set) => ({ due_at: new Date(retryAt), failures: set('failures', '+', 1), last_error: reason }))
    .execute();
}

export async function findPlan(db: Connection, key: BriefKey): Promise<StoredPlan> {
  const row = await selectBrief(db, key).select(['plan', 'plan_commit', 'plan_problem']).executeTakeFirst();
  // Only `savePlan` writes this column.
  const plan = (row?.plan ?? null) as Plan | null;
  return { plan, commit: row?.plan_commit ?? null, problem: row?.plan_problem ?? null };
}

export async function savePlan(db: Connection, key: BriefKey, stored: StoredPlan): Promise<void> {
  const plan = stored.plan === null ? null : JSON.stringify(cleanText(stored.plan));
  await updateBrief(db, key)
    .set({ plan, plan_commit: stored.commit, plan_problem: stored.problem?.replaceAll('\0', '') ?? null })
    .execute();
}

export function selectBrief(db: Connection, key: BriefKey) {
  return db.selectFrom('briefs').where(ofAttempt(key));
}

export function updateBrief(db: Connection, key: BriefKey) {
  return db.updateTable('briefs').where(ofAttempt(key));
}

export const hasDueBriefs: HasWork = (now) =>
  sql`exists (select from briefs where ${isRowDue('briefs.due_at', now, reconcileWaitMs('briefs.failures'))}
    and ${isInPresentRepository('briefs.task_id')}) or exists (select from kickoffs where due_at is not null)`;
