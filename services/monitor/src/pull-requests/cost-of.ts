import { usage } from '@whoosh/contracts';
import { type Service } from '../base/service.ts';
import { type TaskCost } from './domain/cost-text.ts';

/** What the agents of a task have spent on models. A pull request without its cost is better than none, so this does not throw. */
export async function costOf({ bus, log }: Pick<Service, 'bus' | 'log'>, taskId: string): Promise<TaskCost> {
  try {
    return await bus.call(usage.usageSummary, { task_id: taskId, by: 'model' });
  } catch (error) {
    log.warn({ err: error, task: taskId }, 'cost of the task unknown');
    return 'unknown';
  }
}
