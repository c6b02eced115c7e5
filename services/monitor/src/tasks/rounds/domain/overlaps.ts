import { claimedWork, type tasks } from '@whoosh/contracts';
import { workRules } from '@whoosh/contracts/work-kinds';
import { type Instant, visibleCharacters } from '@whoosh/stdx';

/** A round of an executor that has no result yet. */
export interface OpenRound {
  readonly taskId: string;
  readonly agentId: string;
  readonly number: number;
  /** As it was when the attempt began, so a later edit of the issue reaches no agent. */
  readonly title: string;
  readonly request: tasks.TaskRequest | undefined;
  readonly beganAt: Instant;
}

/** An agent that runs untrusted code learns nothing of other tasks, and their agents read nothing of its task. */
export function sharesFiles(request: tasks.TaskRequest | undefined): boolean {
  return workRules(request).pushesTo !== null && request?.pull?.is_trusted !== false;
}

/**
 * The overlaps in which this round is the later one. No text comes from the other agent: the paths are in the claim of the reader too,
 * and the title is that of the issue.
 */
export function overlapsOf(
  own: OpenRound,
  others: readonly OpenRound[],
  shared: readonly claimedWork.SharedFiles[],
): claimedWork.Overlap[] {
  const overlaps = shared.flatMap(({ agent_id: agentId, task_id: taskId, files, later }) => {
    const other = others.find((round) => round.agentId === agentId && round.taskId === taskId);
    if (other === undefined || later === 'other' || (later === 'unknown' && own.beganAt < other.beganAt))
      return [];
    return [{ task_id: other.taskId, number: other.number, title: visibleCharacters(other.title), files }];
  });
  return overlaps.slice(0, claimedWork.OVERLAPS_MAX);
}
