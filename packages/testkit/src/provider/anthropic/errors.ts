import { type Json } from '../json.ts';
import { type ApiError, type ErrorFacts, type ErrorName } from '../types.ts';

const REQUEST_ID = 'req_011TestProvider';

export function anthropicError(
  status: number,
  type: string,
  message: string,
  more: { readonly headers?: Readonly<Record<string, string>>; readonly details?: Json } = {},
): ApiError {
  const { headers, details } = more;
  return {
    status,
    headers: { 'request-id': REQUEST_ID, 'x-should-retry': String(status >= 429), ...headers },
    body: { type: 'error', error: { type, message, ...(details && { details }) }, request_id: REQUEST_ID },
  };
}

export function invalidRequest(message: string): ApiError {
  return anthropicError(400, 'invalid_request_error', message);
}

export function anthropicErrors(facts: ErrorFacts): Record<ErrorName, ApiError> {
  const { model, resetAt } = facts;
  const retryAfter = { 'retry-after': String(facts.retryAfterSeconds) };
  const resetSeconds = String(Math.ceil(resetAt.getTime() / 1000));
  const nextMonth = new Date(Date.UTC(resetAt.getUTCFullYear(), resetAt.getUTCMonth() + 1));
  const regain = `You will regain access on ${nextMonth.toISOString().slice(0, 10)} at 00:00 UTC.`;
  const subscriptionLimit = (claim: string): ApiError =>
    anthropicError(
      429,
      'rate_limit_error',
      "This request would exceed your account's rate limit. Please try again later.",
      {
        headers: {
          ...retryAfter,
          'anthropic-ratelimit-unified-status': 'rejected',
          'anthropic-ratelimit-unified-reset': resetSeconds,
          'anthropic-ratelimit-unified-representative-claim': claim,
        },
      },
    );
  return {
    overloaded: anthropicError(529, 'overloaded_error', 'Overloaded'),
    server_error: anthropicError(500, 'api_error', 'Internal server error'),
    rate_limit: anthropicError(
      429,
      'rate_limit_error',
      `This request would exceed your organization's rate limit of 450,000 input tokens per minute (model: ${model}). Reduce the prompt length or the maximum tokens requested, or try again later.`,
      {
        headers: {
          ...retryAfter,
          'anthropic-ratelimit-input-tokens-limit': '450000',
          'anthropic-ratelimit-input-tokens-remaining': '0',
          'anthropic-ratelimit-input-tokens-reset': resetAt.toISOString().replace(/\.\d+/, ''),
        },
      },
    ),
    // Anthropic has no limit per day. The nearest is the weekly one of a subscription.
    daily_limit: subscriptionLimit('seven_day'),
    subscription_limit: subscriptionLimit('five_hour'),
    bad_key: anthropicError(401, 'authentication_error', 'invalid x-api-key'),
    no_credit: invalidRequest(
      'Your credit balance is too low to access the Anthropic API. Please go to Plans & Billing to upgrade or purchase credits.',
    ),
    spend_limit: invalidRequest(`You have reached your specified workspace API usage limits. ${regain}`),
    tier_spend_limit: anthropicError(
      429,
      'rate_limit_error',
      `You have reached your API usage limits: your organization has crossed its monthly API usage threshold, set based on your organization's API tier. ${regain}`,
      { details: { error_code: 'enforced_spend_limit_reached' } },
    ),
    unknown_model: anthropicError(404, 'not_found_error', `model: ${model}`),
    context_too_long: invalidRequest('prompt is too long: 1000512 tokens > 1000000 maximum'),
    request_above_limit: anthropicError(413, 'request_too_large', 'Request exceeds the maximum size'),
  };
}
