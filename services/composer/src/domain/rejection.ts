import { type tasks } from '@whoosh/contracts';
import { workRules } from '@whoosh/contracts/work-kinds';

/**
 * Whether the pull request of a task counts against its author. It does not when a provider or a budget has ended the work. WHOOSH itself
 * closes the pull requests of steps and of upkeep that are no longer needed, so these never count.
 */
export function isRejected(
  task: Pick<tasks.TaskView, 'pull_request' | 'result' | 'step' | 'upkeep_source'>,
): boolean {
  const isInterrupted = task.result?.outcome === 'failed' && (task.result.cause ?? 'work') !== 'work';
  const isOwnWork = task.step !== undefined || workRules(task).withdrawsItself === true;
  return task.pull_request?.state === 'closed' && !isInterrupted && !isOwnWork;
}
