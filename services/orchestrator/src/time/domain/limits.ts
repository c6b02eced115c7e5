import { type Instant } from '@whoosh/stdx';

/** A time limit: `msMin`, or `beats` when these take longer. Without a beat, only `msMin` counts. */
export interface Limit {
  readonly msMin: number;
  readonly beats: number;
}

/** From the start of an attempt to the first valid StatusClaim of its agent. */
export const HEALTHY_WITHIN: Limit = { msMin: 60_000, beats: 8 };

/** A deployment fails for good after this many attempts. */
export const ATTEMPTS_MAX = 5;
/**
 * The key of an agent's attempt expires after this time, so that a copied key does not stay valid after its deployment. An agent that
 * runs longer is replaced like one that no longer sends StatusClaims, and gets a new key.
 */
export const AGENT_KEY_VALID_MS = 30 * 24 * 3_600_000;
/** Until an agent that could not start for a reason outside of it is started again. */
export const POSTPONED_MS = 10_000;
export const RETRY_BACKOFF = { baseMs: 2_000, maxMs: 60_000 } as const;
/** The longest wait between two attempts. */
export const RETRY_MS_MAX = RETRY_BACKOFF.baseMs + RETRY_BACKOFF.maxMs;

/**
 * The clocks of the replicas may differ by this much. Only a later time shows that a clock was set back. To correct the others would shorten
 * the deadlines that a replica with a faster clock has set.
 */
export const CLOCK_DIFFERENCE_MS_MAX = 300_000;

export function limitMs(limit: Limit, beatMs: number | undefined): number {
  return Math.max(limit.msMin, limit.beats * (beatMs ?? 0));
}

export function isOver(limit: Limit, beatMs: number | undefined, since: Instant, now: Instant): boolean {
  return now - since >= limitMs(limit, beatMs);
}
