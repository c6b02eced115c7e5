/** The official SDKs read each answer and each failure of the test provider. */
import { usage } from '@whoosh/contracts';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import {
  type Answer,
  type FailureName,
  startTestProvider,
  type TestProvider,
} from '../../src/provider/index.ts';
import { MODELS, type SdkClient, sdkClients } from './sdk-clients.ts';

const KEY = 'sk-test';
const INSTALL_TIMEOUT_MS = 10 * 60_000;
let next: Answer;
let provider: TestProvider;
let clients: Record<usage.ModelApi, SdkClient>;

beforeAll(async () => {
  provider = await startTestProvider({ key: KEY, answer: () => next });
  clients = await sdkClients(provider.url, KEY);
}, INSTALL_TIMEOUT_MS);
afterAll(() => provider[Symbol.asyncDispose]());

type Expected = readonly [status: number, part: string];
type PerProvider = readonly [anthropic: Expected, openai: Expected, google: Expected];

/** The status, and a part of the error that the SDK has parsed. */
const ERRORS = {
  overloaded: [
    [529, 'overloaded_error'],
    [503, 'server_is_overloaded'],
    [503, 'UNAVAILABLE'],
  ],
  server_error: [
    [500, 'api_error'],
    [500, 'server_error'],
    [500, 'INTERNAL'],
  ],
  bad_gateway: [
    [502, 'Bad Gateway'],
    [502, 'Bad Gateway'],
    [502, 'Bad Gateway'],
  ],
  rate_limit: [
    [429, 'rate_limit_error'],
    [429, 'rate_limit_exceeded'],
    [429, 'PerMinute'],
  ],
  daily_limit: [
    [429, 'rate_limit_error'],
    [429, 'try again in 7h0m0s'],
    [429, 'PerDay'],
  ],
  subscription_limit: [
    [429, 'rate_limit_error'],
    [429, 'usage_limit_reached'],
    [429, 'QUOTA_EXHAUSTED'],
  ],
  bad_key: [
    [401, 'authentication_error'],
    [401, 'invalid_api_key'],
    [400, 'API_KEY_INVALID'],
  ],
  no_credit: [
    [400, 'credit balance'],
    [429, 'credit_balance_exhausted'],
    [402, 'credits are depleted'],
  ],
  spend_limit: [
    [400, 'usage limits'],
    [429, 'project_spend_limit_exceeded'],
    [429, 'spending cap'],
  ],
  tier_spend_limit: [
    [429, 'enforced_spend_limit_reached'],
    [429, 'insufficient_quota'],
    [429, 'spending cap'],
  ],
  unknown_model: [
    [404, 'not_found_error'],
    [404, 'model_not_found'],
    [404, 'NOT_FOUND'],
  ],
  context_too_long: [
    [400, 'too long'],
    [400, 'context_length_exceeded'],
    [400, 'input token count'],
  ],
  request_above_limit: [
    [413, 'request_too_large'],
    [429, 'Request too large'],
    [429, 'limit: 0'],
  ],
} as const satisfies Partial<Record<FailureName, PerProvider>>;

const COLUMNS = { messages: 0, chat: 1, responses: 1, gemini: 2 } as const;
const CLASSES: Readonly<Record<number, string>> = {
  400: 'BadRequestError',
  401: 'AuthenticationError',
  404: 'NotFoundError',
  429: 'RateLimitError',
};
const ANTHROPIC_CLASSES: Partial<Record<FailureName, string>> = {
  overloaded: 'OverloadedError',
  tier_spend_limit: 'EnforcedSpendLimitReachedError',
  request_above_limit: 'ContentTooLargeError',
};

const STOPS = {
  messages: { text: 'end_turn', tool: 'tool_use', cut: 'max_tokens' },
  chat: { text: 'stop', tool: 'tool_calls', cut: 'length' },
  responses: { text: 'completed', tool: 'completed', cut: 'incomplete' },
  gemini: { text: 'STOP', tool: 'STOP', cut: 'MAX_TOKENS' },
};

const describeError = (error: unknown): string => `${String(error)} ${JSON.stringify(error)}`;

describe.each(usage.ModelApi.options)('the SDK for %s', (api) => {
  const ask = (answer: Answer, isStream = true) => {
    next = answer;
    return clients[api].ask(isStream);
  };

  test.each([true, false])(
    'reads a text, a tool call, the tokens and the end (stream: %s)',
    async (isStream) => {
      const text = 'Grüße 🌍\n\nin two paragraphs';
      // Only Anthropic leaves the cached tokens out of the input.
      const tokens = [api === 'messages' ? 30 : 230, 200, 7];
      const counts = { input: 30, cache_read: 200, output: 7 };
      expect(await ask({ text, usage: counts }, isStream)).toEqual({ text, tokens, stop: STOPS[api].text });
      const tool = { name: 'bash', input: { command: 'echo "a"' } };
      const called = await ask({ tool: tool.name, input: tool.input, usage: counts }, isStream);
      expect(called).toEqual({ tool, tokens, stop: STOPS[api].tool });
      expect(await ask({ text, stop: 'max_tokens' }, isStream)).toMatchObject({ text, stop: STOPS[api].cut });
    },
  );

  test('lists the current models of its own provider', async () => {
    const listed = await clients[api].listModels();
    expect(listed).toContain(MODELS[api]);
    expect(new Set(listed.map((id) => id.split('-')[0])).size).toBe(1);
  });

  test.each(Object.keys(ERRORS) as (keyof typeof ERRORS)[])('raises the error for %s', async (failure) => {
    const [status, part] = ERRORS[failure][COLUMNS[api]];
    const error: unknown = await ask({ failure }).catch((cause: unknown) => cause);
    expect(error).toMatchObject({ status });
    expect(describeError(error)).toContain(part);
    const own = api === 'messages' ? ANTHROPIC_CLASSES[failure] : undefined;
    const name = api === 'gemini' ? 'ApiError' : (own ?? CLASSES[status] ?? 'InternalServerError');
    expect((error as Error).constructor.name).toBe(name);
  });

  test.each(['overloaded', 'server_error', 'rate_limit'] as const)(
    'finds %s inside a stream',
    async (name) => {
      // For the Responses API, the SDK returns a failed response instead of raising an error.
      const error = await ask({ failure: `${name}_in_stream` }).then(
        (reading) => reading.error,
        (cause: unknown) => cause,
      );
      expect(describeError(error)).toContain(ERRORS[name][COLUMNS[api]][1]);
    },
  );

  test('raises an error when the connection closes', async () => {
    await expect(ask({ failure: 'no_response' })).rejects.toThrow(/connection|fetch failed/i);
    await expect(ask({ failure: 'broken_stream' })).rejects.toThrow(/terminated|connection/i);
    await expect(ask({ failure: 'broken_stream' }, false)).rejects.toThrow(/terminated|connection/i);
  });

  test('gets no end of the answer from an unfinished stream', async () => {
    const outcome = await ask({ failure: 'unfinished_stream' }).then(
      ({ stop }) => `stop: ${String(stop)}`,
      String,
    );
    expect(outcome).toMatch(/stream ended|missing finish_reason|stop: (?:in_progress|undefined)/);
  });
});
