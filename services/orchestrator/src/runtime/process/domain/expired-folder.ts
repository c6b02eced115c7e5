import { type tasks } from '@whoosh/contracts';
import { type Instant } from '@whoosh/stdx';

const FOLDER = /^([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})\.(\d+)$/;

const RUN_FOLDER = /^run\.([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})$/;

/** The run in the name of a folder. Only an agent host that was killed leaves such a folder. */
export function runOfFolder(name: string): string | undefined {
  return RUN_FOLDER.exec(name)?.[1];
}

/** Task and attempt in the name of a folder. Undefined for other folders. */
export function parseFolderName(
  name: string,
): { readonly taskId: string; readonly attempt: number } | undefined {
  const [, taskId, attempt] = FOLDER.exec(name) ?? [];
  return taskId === undefined ? undefined : { taskId, attempt: Number(attempt) };
}

/**
 * Whether the files of an attempt can be deleted. A task in review can get another round.
 *
 * @param task undefined when the task does not exist, for example after a restore
 * @param keptSince the files stay when the task has changed since
 */
export function isExpired(
  attempt: number,
  task: (Pick<tasks.TaskView, 'status' | 'attempt' | 'brief'> & { readonly updatedAt: Instant }) | undefined,
  keptSince: Instant,
): boolean {
  if (task === undefined) return true;
  // A brief is completed after its first council, and further councils use the same folder.
  const canPlan = task.brief !== undefined && task.brief.stage !== 'done' && task.brief.stage !== 'cancelled';
  const hasEnded =
    task.attempt > attempt || (task.status === 'completed' && !canPlan) || task.status === 'cancelled';
  return hasEnded && task.updatedAt < keptSince;
}
