import { usage } from '@whoosh/contracts';
import { type Service } from '../../base/service.ts';
import { type Cost, UNKNOWN_COST } from './domain/brief.ts';

/** What the councils and all steps of a brief have spent. A stage without its cost is better than none, so this does not throw. */
export async function readProjectCost(
  { bus, log }: Pick<Service, 'bus' | 'log'>,
  briefId: string,
): Promise<Cost> {
  try {
    const summary = await bus.call(usage.usageSummary, { brief_id: briefId, by: 'model' });
    const { cost_usd: cost, estimated_usd: estimated = 0 } = summary;
    return {
      cost_usd: cost,
      budget_usd: summary.project_budget?.limit_usd ?? null,
      ...(estimated > 0 && { estimated_usd: estimated }),
    };
  } catch (error) {
    log.warn({ err: error, task: briefId }, 'cost of the project unknown');
    return UNKNOWN_COST;
  }
}
