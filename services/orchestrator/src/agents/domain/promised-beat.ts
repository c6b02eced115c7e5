import { type backbeat } from '@whoosh/contracts';
import { type ReceivedClaim } from './received-claim.ts';

/** In these states an agent owes no result. */
const IDLE_STATES: ReadonlySet<backbeat.ClaimState> = new Set(['idle', 'completed', 'failed']);

export function isIdle(state: backbeat.ClaimState): boolean {
  return IDLE_STATES.has(state);
}

/**
 * Adds the beat by which the agent promised its result. As in the BarReports, the first promise for a task counts: a later, longer one
 * does not change it. Help for a task is another promise than work on it. A stated beat counts as it is, because an agent converts
 * its promise when the tempo changes.
 */
export function withPromise(claim: ReceivedClaim, before: ReceivedClaim | null | undefined): ReceivedClaim {
  const { beatIndex, beatsLeft, state } = claim;
  if (isIdle(state)) return { ...claim, dueBeat: null };
  const first = before && isSameWork(before, claim) ? before.dueBeat : undefined;
  return {
    ...claim,
    dueBeat: claim.statedDueBeat ?? first ?? (beatsLeft === null ? null : beatIndex + beatsLeft),
  };
}

/** The pulse can begin again at 0. Then an earlier promise means nothing. */
function isSameWork(before: ReceivedClaim, claim: ReceivedClaim): boolean {
  return (
    before.taskId === claim.taskId &&
    (before.state === 'helping') === (claim.state === 'helping') &&
    before.beatIndex <= claim.beatIndex
  );
}
