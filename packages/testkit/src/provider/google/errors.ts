import { type Json } from '../json.ts';
import { type ApiError, type ErrorFacts, type ErrorName } from '../types.ts';

const RPC = 'type.googleapis.com/google.rpc';
const SERVICE = 'generativelanguage.googleapis.com';

/** The delay that Google suggests is below a minute, even when the quota of a day is used up. */
const DAILY_LIMIT_DELAY_SECONDS = 34;

export function googleError(
  code: number,
  status: string,
  message: string,
  details?: readonly Json[],
): ApiError {
  return { status: code, body: { error: { code, message, status, ...(details && { details }) } } };
}

export function invalidArgument(message: string, details?: readonly Json[]): ApiError {
  return googleError(400, 'INVALID_ARGUMENT', message, details);
}

export function googleErrors({ model, retryAfterSeconds, resetAt }: ErrorFacts): Record<ErrorName, ApiError> {
  const exhausted = (message: string, details?: readonly Json[]): ApiError =>
    googleError(429, 'RESOURCE_EXHAUSTED', message, details);
  const quota = (quotaId: string, limit: number, seconds: number): ApiError => {
    const quotaMetric = `${SERVICE}/generate_content_free_tier_requests`;
    const violation = { quotaMetric, quotaId, quotaDimensions: { location: 'global', model } };
    return exhausted(
      `You exceeded your current quota, please check your plan and billing details. For more information on this error, head to: https://ai.google.dev/gemini-api/docs/rate-limits.\n* Quota exceeded for metric: ${quotaMetric}, limit: ${limit}, model: ${model}\nPlease retry in ${seconds}s.`,
      [
        {
          '@type': `${RPC}.QuotaFailure`,
          violations: [{ ...violation, ...(limit > 0 && { quotaValue: String(limit) }) }],
        },
        { '@type': `${RPC}.RetryInfo`, retryDelay: `${seconds}s` },
      ],
    );
  };
  const perDay = 'GenerateRequestsPerDayPerProjectPerModel-FreeTier';
  const delay = Math.min(retryAfterSeconds, DAILY_LIMIT_DELAY_SECONDS);
  const spendingCap = (owner: string): ApiError =>
    exhausted(
      `Your ${owner} has exceeded its monthly spending cap. Please go to AI Studio at https://ai.studio/spend.`,
    );
  return {
    overloaded: googleError(
      503,
      'UNAVAILABLE',
      'This model is currently experiencing high demand. Spikes in demand are usually temporary. Please try again later.',
    ),
    server_error: googleError(500, 'INTERNAL', 'An internal error has occurred. Please retry.'),
    rate_limit: quota('GenerateRequestsPerMinutePerProjectPerModel-FreeTier', 10, retryAfterSeconds),
    daily_limit: quota(perDay, 250, delay),
    subscription_limit: exhausted(
      `You have exhausted your capacity on this model. Your quota will reset after ${retryAfterSeconds}s.`,
      [
        {
          '@type': `${RPC}.ErrorInfo`,
          reason: 'QUOTA_EXHAUSTED',
          domain: 'cloudcode-pa.googleapis.com',
          metadata: { model, quotaResetTimeStamp: resetAt.toISOString() },
        },
        { '@type': `${RPC}.RetryInfo`, retryDelay: `${retryAfterSeconds}s` },
      ],
    ),
    bad_key: invalidArgument('API key not valid. Please pass a valid API key.', [
      {
        '@type': `${RPC}.ErrorInfo`,
        reason: 'API_KEY_INVALID',
        domain: 'googleapis.com',
        metadata: { service: SERVICE },
      },
    ]),
    no_credit: googleError(
      402,
      'RESOURCE_EXHAUSTED',
      'Your prepayment credits are depleted. Please go to AI Studio at https://ai.studio/projects to manage your project and billing.',
    ),
    spend_limit: spendingCap('project'),
    tier_spend_limit: spendingCap('billing account'),
    unknown_model: googleError(
      404,
      'NOT_FOUND',
      `models/${model} is not found for API version v1beta, or is not supported for generateContent. Call ListModels to see the list of available models and their supported methods.`,
    ),
    context_too_long: invalidArgument(
      'The input token count (1200000) exceeds the maximum number of tokens allowed (1048576).',
    ),
    // The free tier has a quota of 0 for some models, and reports it like a limit that ends.
    request_above_limit: quota(perDay, 0, delay),
  };
}
