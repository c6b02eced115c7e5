import { usage } from '@whoosh/contracts';
import { costOf } from '../../pull-requests/cost-of.ts';
import { type CostFacts } from './domain/estimate.ts';
import { type Run } from './run.ts';

/** Each costs a call. */
const EARLIER_TASKS_MAX = 10;

/** A pull request without its estimate is better than none, so a failed call only leaves a fact unknown. */
export async function readCosts(run: Run): Promise<CostFacts> {
  const { bus, db, due } = run;
  const merged = await db
    .selectFrom('tasks as task')
    .innerJoin('task_attempts as work', (join) =>
      join.onRef('work.task_id', '=', 'task.id').onRef('work.attempt', '=', 'task.attempt'),
    )
    .select('task.id')
    .where('task.repository_id', '=', due.repositoryId)
    .where('work.branch', 'is not', null)
    .where('work.pull_request_state', '=', 'merged')
    .orderBy('work.created_at', 'desc')
    .limit(EARLIER_TASKS_MAX)
    .execute();
  const [councils, earlier, project] = await Promise.all([
    costOf(run, due.taskId),
    Promise.all(merged.map(({ id }) => costOf(run, id))),
    bus.call(usage.usageSummary, { brief_id: due.taskId, by: 'model' }).catch(() => undefined),
  ]);
  return {
    councils,
    earlierTasks: earlier.flatMap((cost) => (cost !== 'unknown' && cost.cost_usd > 0 ? cost.cost_usd : [])),
    budget: project?.project_budget?.limit_usd,
  };
}
