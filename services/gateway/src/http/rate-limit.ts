import { type Request, type RequestHandler } from 'express';
import { ipKeyGenerator, rateLimit } from 'express-rate-limit';
import { type Principal } from '@whoosh/contracts';
import { HttpError } from '../domain/failure.ts';
import {
  rateClass,
  rateKey,
  serviceRequestsPerSecond,
  SESSION_RATE_FACTOR,
  SPAN_REQUESTS_PER_MINUTE_MAX,
} from '../domain/rate-class.ts';
import { SPANS_PATH } from '../routes/spans.ts';
import { stateOf } from './request-state.ts';

const TOO_MANY = 'Too many requests. Wait for the number of seconds in the header Retry-After.';

/** Creates the rate limits. Each replica counts in its own memory, so n replicas together allow n times as many requests. */
export function rateLimits(options: {
  perMinute: number;
  webhooksPerSecond: number;
  onRefused: (kind: string) => void;
}) {
  const { onRefused } = options;
  const perMinute = limiter('general', 60_000, options.perMinute, onRefused);
  const people = limiter('general', 60_000, options.perMinute * SESSION_RATE_FACTOR, onRefused);
  const services = limiter('service', 1_000, serviceRequestsPerSecond(options.perMinute), onRefused);
  const webhooks = limiter('webhook', 1_000, options.webhooksPerSecond, onRefused);
  const spans = limiter('spans', 60_000, SPAN_REQUESTS_PER_MINUTE_MAX, onRefused);
  const general: RequestHandler = (request, response, next) => {
    const principal = principalOf(request);
    if (principal?.is_gitea_login) return people(request, response, next);
    // The spans of an agent do not use up the requests for its work.
    const isForSpans = principal?.role === 'agent' && stateOf(request).route === SPANS_PATH;
    const others = rateClass(principal) === 'service' ? services : perMinute;
    return (isForSpans ? spans : others)(request, response, next);
  };
  /** Throws when the address has no requests without a valid token left. It counts nothing. */
  const checkAddress = async (request: Request): Promise<void> => {
    const { totalHits = 0, resetTime } = (await perMinute.getKey(keyOf(request))) ?? {};
    const waitMs = (resetTime?.getTime() ?? 0) - Date.now();
    if (totalHits < options.perMinute || waitMs <= 0) return;
    onRefused('general');
    request.res?.setHeader('Retry-After', Math.ceil(waitMs / 1_000));
    throw new HttpError('rate_limited', TOO_MANY);
  };
  return { general, webhooks, checkAddress };
}

function limiter(kind: string, windowMs: number, limit: number, onRefused: (kind: string) => void) {
  return rateLimit({
    windowMs,
    limit,
    standardHeaders: 'draft-6',
    legacyHeaders: false,
    // The setting for trusted proxies decides about X-Forwarded-For. The library's checks would warn about it.
    validate: false,
    keyGenerator: (request) => keyOf(request),
    handler: (_request, _response, next) => {
      onRefused(kind);
      next(new HttpError('rate_limited', TOO_MANY));
    },
  });
}

function keyOf(request: Request): string {
  const { identity } = stateOf(request);
  // Only callers without a valid token need it, and express parses the address each time.
  const isByAddress = rateClass(principalOf(request)) === 'address';
  const address = isByAddress ? ipKeyGenerator(request.ip ?? 'unknown') : '';
  return identity.known
    ? rateKey(identity.caller.principal, identity.digest, address)
    : rateKey(undefined, undefined, address);
}

function principalOf(request: Request): Principal | undefined {
  const { identity } = stateOf(request);
  return identity.known ? identity.caller.principal : undefined;
}
