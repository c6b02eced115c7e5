import { type Bus } from '@whoosh/bus';
import { type RequestOf, type usage, repositories } from '@whoosh/contracts';
import { type DB, isInRepositories } from '@whoosh/db';
import { repositoryOf } from '@whoosh/outbox/entities';
import { type Instant } from '@whoosh/stdx';
import { type Kysely, sql } from 'kysely';
import { type Budget, budgetsOf } from './domain/budgets.ts';

type Filter = RequestOf<typeof usage.usageSummary>;

/** Finds the id of a repository. Only the monitor knows it for a name, and for a task without work. */
export interface Owners {
  ofTask(id: string): Promise<string | undefined>;
  ofName(fullName: string): Promise<string | undefined>;
}

/** With these, a caller who is limited to repositories sees no budget. */
export const NO_OWNERS: Owners = {
  ofTask: () => Promise.resolve(undefined),
  ofName: () => Promise.resolve(undefined),
};

export function ownersInMonitor(bus: Pick<Bus, 'call'>): Owners {
  return {
    ofTask: (id) => repositoryOf(bus, { kind: 'task', id }),
    async ofName(fullName) {
      const { items } = await bus.call(repositories.listRepositoryNames, {});
      return items.find(({ full_name: name }) => name === fullName)?.id;
    },
  };
}

/** The budgets that a summary shows. With `repository_ids`, only those that no other repository has spent from. */
export async function visibleBudgets(
  db: Kysely<DB>,
  owners: Owners,
  filter: Filter,
  now: Instant,
): Promise<Budget[]> {
  const { task_id: taskId, repository, repository_ids: ids } = filter;
  // An agent may ask for its own task, and must not learn the budget of another project that way.
  const briefId = taskId === undefined ? filter.brief_id : null;
  const budgets = budgetsOf({ taskId, repository, briefId }, now);
  if (ids === undefined) return budgets;
  const isOwn = (id: string | undefined): boolean => id !== undefined && ids.includes(id);
  const visible: Budget[] = [];
  for (const budget of budgets) {
    const { scope, name, period } = budget;
    const isVisible =
      scope === 'repository'
        ? isOwn(await owners.ofName(repository ?? '')) &&
          (await hasOnlyOwnCalls(db, repository ?? '', period ?? '', ids))
        : (scope === 'task' || scope === 'project') && isOwn(await owners.ofTask(name));
    if (isVisible) visible.push(budget);
  }
  return visible;
}

/** The budget of a repository goes by its name, which another repository can have had earlier in the month. */
async function hasOnlyOwnCalls(db: Kysely<DB>, name: string, month: string, ids: readonly string[]) {
  const foreign = await db
    .selectFrom('model_calls')
    .select('id')
    .where('repository', '=', name)
    .where('reserved_at', '>=', new Date(`${month}-01T00:00:00Z`))
    .where(sql<boolean>`(${isInRepositories('repository_id', ids)}) is not true`)
    .limit(1)
    .executeTakeFirst();
  return foreign === undefined;
}
