import { agents } from '@whoosh/contracts';
import { type Instant } from '@whoosh/stdx';
import { type Agent } from './agent.ts';
import { limitMs } from '../../time/domain/limits.ts';

/** A longer promise counts as this many beats. */
const PROMISED_BEATS_MAX = 64;

/**
 * Whether a deployed agent must be replaced although its process responds: it is offline, and both the limit and the time that it
 * promised to need (`beats_left`) are over since its last StatusClaim.
 */
export function isSilent(
  { status, lastSeen, lastClaim, createdAt }: Pick<Agent, 'status' | 'lastSeen' | 'lastClaim' | 'createdAt'>,
  beatMs: number | undefined,
  now: Instant,
): boolean {
  if (status !== 'offline') return false;
  const promisedMs = Math.min(lastClaim?.beatsLeft ?? 0, PROMISED_BEATS_MAX) * (beatMs ?? 0);
  return now - (lastSeen ?? createdAt) >= Math.max(limitMs(agents.OFFLINE_AFTER, beatMs), promisedMs);
}
