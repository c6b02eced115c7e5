import { type Principal } from '@whoosh/contracts';

const SERVICE_REQUESTS_PER_SECOND_MIN = 100;
export const WEBHOOKS_PER_SECOND_MAX = 100;
/** Per agent. An agent sends its new spans once a second. */
export const SPAN_REQUESTS_PER_MINUTE_MAX = 120;

/** All tabs of a browser share one sign-in, so its limit is this many times that of a token. */
export const SESSION_RATE_FACTOR = 10;

/** A service token may send in a second what another token may send in a minute. A lower setting does not slow services down. */
export function serviceRequestsPerSecond(perMinute: number): number {
  return Math.max(SERVICE_REQUESTS_PER_SECOND_MIN, perMinute);
}

export type RateClass = 'service' | 'token' | 'address';

/**
 * Selects the rate limit of a caller: per second for services, per minute for other valid tokens. Requests without a valid token count
 * for their address. So a client that guesses tokens gets no new limit with each guess. An agent renews its token itself, so all of its tokens
 * share one limit.
 */
export function rateClass(principal: Principal | undefined): RateClass {
  if (principal === undefined || principal.kind === 'join') return 'address';
  return principal.role === 'service' ? 'service' : 'token';
}

export function rateKey(
  principal: Principal | undefined,
  digest: Buffer | undefined,
  address: string,
): string {
  if (principal?.kind === 'agent') return `agent:${principal.id}:${principal.generation ?? ''}`;
  const known = rateClass(principal) !== 'address' && digest !== undefined;
  return known ? `token:${digest.toString('hex')}` : `address:${address}`;
}
