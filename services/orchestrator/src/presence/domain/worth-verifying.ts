import { type ReceivedClaim } from '../../agents/domain/received-claim.ts';

/** A repeated claim is verified again after this time. Rows are saved less often. */
const REPEAT_AFTER_MS = 5_000;

/**
 * Whether a claim is worth the verification of its signature: it has another state, task or number of files than the last accepted claim, or that one
 * is some seconds old. Only accepted claims count, so a forged claim cannot keep a genuine one from being verified.
 */
export function isWorthVerifying(accepted: ReceivedClaim | null | undefined, claim: ReceivedClaim): boolean {
  return (
    !accepted ||
    accepted.state !== claim.state ||
    accepted.taskId !== claim.taskId ||
    accepted.filesChanged !== claim.filesChanged ||
    // The difference is negative after the clock was set back.
    Math.abs(claim.at - accepted.at) >= REPEAT_AFTER_MS
  );
}
