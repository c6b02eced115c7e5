/** Which commit a round checks out for the goal of its task, and whose code may run there. */
import { type tasks, type work } from '@whoosh/contracts';

export interface Approach {
  /** `branch`: the branch that gets the commits. `pull`: the commit of a person's pull request at the time of the request. */
  readonly checkout: 'branch' | 'pull' | 'base';
  /** Whether tools, install, services and setup come before the agent. */
  readonly isPrepared: boolean;
  /** The pull request has code that must not run here, so the agent may only read. */
  readonly onlyReads: boolean;
}

/**
 * Returns undefined when the goal needs a container and the host has none.
 *
 * @param isIsolated whether the host runs in a container that serves only this round
 */
export function chooseApproach(
  request: tasks.TaskRequest | undefined,
  isIsolated: boolean,
): Approach | undefined {
  const { goal = 'change', pull } = request ?? {};
  if (pull?.is_trusted === false && !isIsolated) {
    const canRead = goal === 'answer' || goal === 'review';
    return canRead ? { checkout: 'base', isPrepared: false, onlyReads: true } : undefined;
  }
  if (goal === 'change' || goal === 'fix') return { checkout: 'branch', isPrepared: true, onlyReads: false };
  const isPrepared = goal !== 'answer' || request?.asks_for === 'reproduction';
  return { checkout: pull === undefined ? 'base' : 'pull', isPrepared, onlyReads: false };
}

/** A trial needs the environment of the repository, although its goal is an answer. */
export const TRIAL_APPROACH: Approach = { checkout: 'base', isPrepared: true, onlyReads: false };

/** A later question on the issue of a trial is no trial. */
export function isTrial({ project, request }: Pick<work.TaskWork, 'project' | 'request'>): boolean {
  return project?.kind === 'trial' && request?.goal === 'answer' && request.gesture === 'label';
}

/** Whether the agents of a task push commits. */
export function mayPush(request: tasks.TaskRequest | undefined): boolean {
  return request === undefined || request.goal === 'change' || request.goal === 'fix';
}
