/** Decides whether a failed request is sent again. */

const ATTEMPTS_MAX = 4;
const PAUSE_MS = 1_000;
const RETRY_AFTER_MS_MAX = 60_000;
/** A service calls Gitea or the database unavailable when they have used up the 5 s of a call. They can still do their part. */
const SLOW_ANSWER_MS = 4_000;
/** The monitor continues an interrupted request after 30 s, and once more two minutes later. */
export const PATIENCE_MS_MAX = 300_000;

/**
 * - `late`: the request may have arrived, and has no result yet.
 * - `unavailable`: a service is missing.
 * - `limited`: the gateway has refused it for the rate limit.
 * - `unreachable`: there was no connection.
 * - `refused`: every other answer, which is final.
 */
export type Setback = 'late' | 'unavailable' | 'limited' | 'unreachable' | 'refused';

export interface Attempts {
  readonly setbacks: readonly Setback[];
  readonly elapsedMs: number;
  readonly retryAfterMs: number | undefined;
  /** A second request has no second effect. */
  readonly isRepeatable: boolean;
  /** It belongs to a change. A user who runs the command again would make that change twice. */
  readonly isPatient: boolean;
}

export function setbackOf(status: number, isInProgress: boolean = false, tookMs: number = 0): Setback {
  // A proxy answers 502 when it loses its connection to the gateway.
  if (status === 504 || status === 502 || isInProgress) return 'late';
  if (status === 503) return tookMs < SLOW_ANSWER_MS ? 'unavailable' : 'late';
  return status === 429 ? 'limited' : 'refused';
}

/** Returns the pause before the next attempt, or undefined to give up. */
export function pauseMs({
  setbacks,
  elapsedMs,
  retryAfterMs,
  isRepeatable,
  isPatient,
}: Attempts): number | undefined {
  const last = setbacks.at(-1);
  if (last === 'refused' || (!isRepeatable && last !== 'limited')) return undefined;
  const goesOn =
    isPatient && setbacks.includes('late')
      ? elapsedMs < PATIENCE_MS_MAX
      : setbacks.length < ATTEMPTS_MAX && last !== 'unreachable';
  const usualMs = PAUSE_MS * Math.min(setbacks.length, ATTEMPTS_MAX);
  return goesOn ? Math.min(retryAfterMs ?? usualMs, RETRY_AFTER_MS_MAX) : undefined;
}
