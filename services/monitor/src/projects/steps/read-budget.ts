import { usage } from '@whoosh/contracts';
import { type Service } from '../../base/service.ts';

/** Undefined when the orchestrator does not tell. It enforces the budget at each model call anyway. */
export async function readBudget(
  { bus, log }: Pick<Service, 'bus' | 'log'>,
  briefId: string,
): Promise<usage.ProjectBudget | undefined> {
  try {
    return (await bus.call(usage.usageSummary, { brief_id: briefId, by: 'model' })).project_budget;
  } catch (error) {
    log.warn({ err: error, task: briefId }, 'budget of the project unknown');
    return undefined;
  }
}
