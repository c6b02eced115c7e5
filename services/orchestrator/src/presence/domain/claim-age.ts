import { agents } from '@whoosh/contracts';
import { type Instant } from '@whoosh/stdx';
import { type Agent, stepAgent } from '../../agents/domain/agent.ts';
import { type ReceivedClaim } from '../../agents/domain/received-claim.ts';
import { limitMs } from '../../time/domain/limits.ts';

/** A claim may be this many beats ahead of the current beat. */
const AHEAD_BEATS_MAX = 1;

export interface CurrentBeat {
  readonly index: number;
  readonly beatMs: number;
}

/**
 * Whether a claim for this beat can still change an agent. It must not be from the future, and not older than the limit after which
 * an agent is offline.
 */
export function isCurrent(beatIndex: number, { index, beatMs }: CurrentBeat): boolean {
  const behindBeatsMax = limitMs(agents.OFFLINE_AFTER, beatMs) / beatMs;
  return beatIndex <= index + AHEAD_BEATS_MAX && beatIndex >= index - behindBeatsMax;
}

/**
 * The time at which the agent sent the claim, calculated from its beat. So an old claim that is sent again keeps no agent online. An
 * honest claim arrives during its beat or the next one.
 */
export function claimTime(beatIndex: number, { index, beatMs }: CurrentBeat, receivedAt: Instant): Instant {
  return receivedAt - Math.round(Math.max(0, index - beatIndex - 1) * beatMs);
}

/**
 * Whether a claim is older than the last one. Both beat and time must be lower: the clock can be set back, and the pulse can begin
 * again at 0.
 */
export function isOlderClaim(claim: ReceivedClaim, last: ReceivedClaim | null | undefined): boolean {
  return last != null && claim.beatIndex < last.beatIndex && claim.at < last.at;
}

/**
 * Whether a claim must be stored at once. A claim from before an agent went silent, signed off or was removed does not bring it back.
 */
export function changesAgent(agent: Agent, claim: ReceivedClaim): boolean {
  if (agent.removedAt !== null || (agent.status !== 'online' && claim.at <= agent.updatedAt)) return false;
  return stepAgent(agent, { type: 'claimed', claim }).transitions.length > 0;
}
