import { usage } from '@whoosh/contracts';
import { costOf, earlierCosts } from '../../pull-requests/cost-of.ts';
import { type CostFacts } from './domain/estimate.ts';
import { type Run } from './run.ts';

/** A pull request without its estimate is better than none, so a failed call only leaves a fact unknown. */
export async function readCosts(run: Run): Promise<CostFacts> {
  const { bus, due } = run;
  const [councils, earlierTasks, project] = await Promise.all([
    costOf(run, due.taskId),
    earlierCosts(run, due.repositoryId),
    bus.call(usage.usageSummary, { brief_id: due.taskId, by: 'model' }).catch(() => undefined),
  ]);
  return {
    councils,
    earlierTasks,
    budget: project?.project_budget?.limit_usd,
  };
}
