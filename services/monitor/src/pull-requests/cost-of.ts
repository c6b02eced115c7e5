import { usage } from '@whoosh/contracts';
import { type Service } from '../base/service.ts';
import { type TaskCost } from './domain/cost-text.ts';

/** Each costs a call. */
const EARLIER_TASKS_MAX = 10;

/** What the agents of a task have spent on models. A pull request without its cost is better than none, so this does not throw. */
export async function costOf(
  { bus, log }: Pick<Service, 'bus' | 'log'>,
  taskId: string,
  by: 'model' | 'profile' = 'model',
): Promise<TaskCost> {
  try {
    return await bus.call(usage.usageSummary, { task_id: taskId, by });
  } catch (error) {
    log.warn({ err: error, task: taskId }, 'cost of the task unknown');
    return 'unknown';
  }
}

/** What the newest merged tasks of a repository have cost, in US dollars. Tasks without a known cost are left out. */
export async function earlierCosts(
  deps: Pick<Service, 'bus' | 'db' | 'log'>,
  repositoryId: string,
): Promise<number[]> {
  const merged = await deps.db
    .selectFrom('tasks as task')
    .innerJoin('task_attempts as work', (join) =>
      join.onRef('work.task_id', '=', 'task.id').onRef('work.attempt', '=', 'task.attempt'),
    )
    .select('task.id')
    .where('task.repository_id', '=', repositoryId)
    .where('work.branch', 'is not', null)
    .where('work.pull_request_state', '=', 'merged')
    .orderBy('work.created_at', 'desc')
    .limit(EARLIER_TASKS_MAX)
    .execute();
  const costs = await Promise.all(merged.map(({ id }) => costOf(deps, id)));
  return costs.flatMap((cost) => (cost !== 'unknown' && cost.cost_usd > 0 ? cost.cost_usd : []));
}
