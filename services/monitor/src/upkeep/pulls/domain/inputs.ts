/** What the results of a pull request depend on. The checks compare its head with the merge base, so a push to the base mostly changes nothing. */
import { type Run } from '../../domain/run.ts';

export interface Inputs {
  readonly head: string;
  readonly baseBranch: string;
  /** The other values were read at this tip of the base. */
  readonly baseTip: string;
  /** Undefined when the pull request has too many commits to find it. */
  readonly mergeBase: string | undefined;
  readonly environment: string;
}

export type ChangedInput = 'head' | 'base' | 'environment';

export function findChangedInput(before: Inputs, now: Inputs): ChangedInput | undefined {
  if (before.head !== now.head) return 'head';
  if (before.baseBranch !== now.baseBranch || before.mergeBase !== now.mergeBase) return 'base';
  return before.environment === now.environment ? undefined : 'environment';
}

/**
 * Whether the last run of this head has lost its results before its reviewer could start. No other renewal pays for a review.
 *
 * @param runs newest first
 */
export function isReviewOwed(runs: readonly Run[], number: number, head: string): boolean {
  const last = runs.find(({ facts: { pull } }) => pull?.number === number && pull.commit === head);
  return last?.result === 'outdated' && last.facts.taskId === undefined && last.facts.endsAs === undefined;
}
