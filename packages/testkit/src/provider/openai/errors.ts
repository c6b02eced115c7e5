import { type ApiError, type ErrorFacts, type ErrorName } from '../types.ts';

interface Fields {
  readonly type?: string;
  readonly code?: string;
  readonly param?: string;
  readonly headers?: Readonly<Record<string, string>>;
}

export function openaiError(status: number, message: string, fields: Fields = {}): ApiError {
  const { type = 'invalid_request_error', param = null, code = null, headers } = fields;
  return {
    status,
    headers: { 'x-request-id': 'req_testprovider', ...headers },
    body: { error: { message, type, param, code } },
  };
}

export function openaiErrors(facts: ErrorFacts): Record<ErrorName, ApiError> {
  const { model, retryAfterSeconds: seconds } = facts;
  const wait = goDuration(seconds);
  const scope = `for ${model} in organization org-test`;
  const limit = (type: 'tokens' | 'requests', unit: string, amount: number, requested: number): ApiError =>
    openaiError(
      429,
      `Rate limit reached ${scope} on ${type} per ${unit}: Limit ${amount}, Used ${amount}, Requested ${requested}. Please try again in ${wait}. Visit https://platform.openai.com/account/rate-limits to learn more.`,
      {
        type,
        code: 'rate_limit_exceeded',
        headers: {
          'retry-after': String(seconds),
          [`x-ratelimit-limit-${type}`]: String(amount),
          [`x-ratelimit-remaining-${type}`]: '0',
          [`x-ratelimit-reset-${type}`]: wait,
        },
      },
    );
  const quota = (code: string): ApiError =>
    openaiError(429, 'You exceeded your current quota, please check your plan and billing details.', {
      type: 'insufficient_quota',
      code,
    });
  return {
    overloaded: openaiError(503, 'Our servers are currently overloaded. Please try again later.', {
      type: 'service_unavailable_error',
      code: 'server_is_overloaded',
    }),
    server_error: openaiError(
      500,
      'The server had an error while processing your request. Sorry about that!',
      {
        type: 'server_error',
      },
    ),
    rate_limit: limit('tokens', 'min (TPM)', 500_000, 80_000),
    daily_limit: limit('requests', 'day (RPD)', 10_000, 1),
    subscription_limit: {
      status: 429,
      body: {
        error: {
          type: 'usage_limit_reached',
          message: 'The usage limit has been reached',
          plan_type: 'plus',
          resets_at: Math.ceil(facts.resetAt.getTime() / 1000),
          resets_in_seconds: seconds,
        },
      },
    },
    bad_key: openaiError(
      401,
      'Incorrect API key provided: sk-****. You can find your API key at https://platform.openai.com/account/api-keys.',
      { code: 'invalid_api_key' },
    ),
    no_credit: quota('credit_balance_exhausted'),
    spend_limit: quota('project_spend_limit_exceeded'),
    tier_spend_limit: quota('organization_usage_limit_exceeded'),
    unknown_model: openaiError(
      404,
      `The model \`${model}\` does not exist or you do not have access to it.`,
      {
        code: 'model_not_found',
      },
    ),
    context_too_long: openaiError(
      400,
      'Your input exceeds the context window of this model. Please adjust your input and try again.',
      { code: 'context_length_exceeded', param: 'input' },
    ),
    // It has the status and the code of a rate limit, but the same request never fits.
    request_above_limit: openaiError(
      429,
      `Request too large ${scope} on tokens per min (TPM): Limit 30000, Requested 80000. The input or output tokens must be reduced in order to run successfully. Visit https://platform.openai.com/account/rate-limits to learn more.`,
      { type: 'tokens', code: 'rate_limit_exceeded' },
    ),
  };
}

/** OpenAI writes durations as Go does: `20s`, `6m0s`, `7h12m0s`. */
function goDuration(seconds: number): string {
  const hours = seconds >= 3600 ? `${Math.floor(seconds / 3600)}h` : '';
  const minutes = seconds >= 60 ? `${Math.floor(seconds / 60) % 60}m` : '';
  return `${hours}${minutes}${seconds % 60}s`;
}
