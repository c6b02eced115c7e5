import { type RequestOf, type usage } from '@whoosh/contracts';
import { type DB, isInRepositories, isTaskInRepositories } from '@whoosh/db';
import { type Instant } from '@whoosh/stdx';
import { type Kysely, sql } from 'kysely';
import { type Budget, budgetsOf } from './domain/budgets.ts';

type Filter = RequestOf<typeof usage.usageSummary>;

/** The budgets that a summary shows. With `repository_ids`, only those that no other repository has spent from. */
export async function visibleBudgets(db: Kysely<DB>, filter: Filter, now: Instant): Promise<Budget[]> {
  const { task_id: taskId, repository, repository_ids: ids } = filter;
  // An agent may ask for its own task, and must not learn the budget of another project that way.
  const briefId = taskId === undefined ? filter.brief_id : null;
  const budgets = budgetsOf({ taskId, repository, briefId }, now);
  if (ids === undefined) return budgets;
  const visible: Budget[] = [];
  for (const budget of budgets) {
    const { scope, name, period } = budget;
    const isVisible =
      scope === 'repository'
        ? await hasOwnBudget(db, repository ?? '', period ?? '', ids)
        : (scope === 'task' || scope === 'project') && (await isOwnTask(db, name, ids));
    if (isVisible) visible.push(budget);
  }
  return visible;
}

async function isOwnTask(db: Kysely<DB>, id: string, ids: readonly string[]): Promise<boolean> {
  const task = db.selectFrom('tasks').select('id').where('id', '=', id);
  return (await task.where(isInRepositories('repository_id', ids)).executeTakeFirst()) !== undefined;
}

/** The budget of a repository goes by its name, which another repository can have had earlier in the month. */
async function hasOwnBudget(db: Kysely<DB>, name: string, month: string, ids: readonly string[]) {
  const own = await db
    .selectFrom('repositories')
    .select('id')
    .where('full_name', '=', name)
    .where(isInRepositories('id', ids))
    .executeTakeFirst();
  if (own === undefined) return false;
  const foreign = await db
    .selectFrom('model_calls')
    .select('id')
    .where('repository', '=', name)
    .where('reserved_at', '>=', new Date(`${month}-01T00:00:00Z`))
    .where(sql<boolean>`not ${isTaskInRepositories('model_calls.task_id', ids)}`)
    .limit(1)
    .executeTakeFirst();
  return foreign === undefined;
}
