import { afterAll, beforeAll, expect, test } from 'vitest';
import { startTestProvider, type TestProvider } from '../../src/provider/index.ts';

const KEY = 'sk-test';
let provider: TestProvider;
beforeAll(async () => {
  provider = await startTestProvider({ key: KEY, models: ['qwen3:8b'], answer: () => ({ text: 'Hello' }) });
});
afterAll(() => provider[Symbol.asyncDispose]());

interface Request {
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: object | string;
}

const user = { role: 'user', content: 'Hi' };
const BEARER = { authorization: `Bearer ${KEY}` };
const claude = (model: string, fields: object = {}): Request => ({
  path: '/v1/messages',
  headers: { 'x-api-key': KEY, 'anthropic-version': '2023-06-01' },
  body: { model: `claude-${model}`, max_tokens: 4096, messages: [user], ...fields },
});
const chat = (model: string, fields: object = {}): Request => ({
  path: '/v1/chat/completions',
  headers: BEARER,
  body: { model, messages: [user], ...fields },
});
const responses = (model: string, fields: object = {}): Request => ({
  path: '/v1/responses',
  headers: BEARER,
  body: { model, input: [user], ...fields },
});
const parts = (role: string, part: object) => ({ role, parts: [part] });
const hi = parts('user', { text: 'Hi' });
const gemini = (model: string, fields: object = {}): Request => ({
  path: `/v1beta/models/gemini-${model}:generateContent`,
  headers: { 'x-goog-api-key': KEY },
  body: { contents: [hi], ...fields },
});

async function send({ path, headers, body }: Request, url = provider.url): Promise<Response> {
  const text = typeof body === 'object' ? JSON.stringify(body) : body;
  return fetch(`${url}${path}`, { headers, ...(text !== undefined && { method: 'POST', body: text }) });
}

const thinking = (type: string, budget_tokens?: number) => ({ thinking: { type, budget_tokens } });
const thinks = (thinkingConfig: object) => ({ generationConfig: { thinkingConfig } });
const tools = [{ type: 'function', function: { name: 'bash' } }];
const toolUse = { role: 'assistant', content: [{ type: 'tool_use', id: 'a', name: 'bash', input: {} }] };
const toolResult = { role: 'user', content: [{ type: 'tool_result', tool_use_id: 'a' }] };
const callOutput = { type: 'function_call_output', call_id: 'a' };
const functionCall = { functionCall: { name: 'bash' } };
const functionResponse = parts('user', { functionResponse: { name: 'bash' } });
const OPUS = claude('opus-5-5');
const GPT = chat('gpt-5.4');
const FLASH = gemini('3.8-flash');

const REFUSED: readonly (readonly [number, string, Request])[] = [
  [401, 'invalid x-api-key', { ...OPUS, headers: { ...OPUS.headers, 'x-api-key': 'other' } }],
  [401, 'Missing bearer', { ...GPT, headers: { 'x-api-key': KEY } }],
  [403, 'unregistered callers', { ...FLASH, headers: BEARER }],
  [404, 'Not found', { ...OPUS, path: '/v1/v1/messages' }],
  [404, 'Invalid URL (POST /chat/completions)', { ...GPT, path: '/chat/completions' }],
  [404, 'entity was not found', { ...FLASH, path: `/v1beta${FLASH.path}` }],
  [400, 'not valid JSON', { ...GPT, body: '{' }],
  [400, 'anthropic-version: header is required', { ...OPUS, headers: { 'x-api-key': KEY } }],
  [404, 'model: claude-sonnet-4-5', claude('sonnet-4-5')],
  [404, 'model: claude-sonnet-4-6[1m]', claude('sonnet-4-6[1m]')],
  [400, 'max_tokens: Field required', claude('opus-5-5', { max_tokens: undefined })],
  [400, '64001 > 64000', claude('haiku-4-5', { max_tokens: 64_001 })],
  [400, 'store: Extra inputs', claude('opus-5-5', { store: false })],
  [400, '"thinking.type.enabled" is not', claude('opus-4-7', thinking('enabled', 2000))],
  [400, '"thinking.type.disabled" is not', claude('opus-5-5', thinking('disabled'))],
  [400, 'adaptive thinking is not', claude('haiku-4-5', thinking('adaptive'))],
  [400, 'equal to 1024', claude('haiku-4-5', thinking('enabled', 1023))],
  [400, 'greater than `thinking.budget_tokens`', claude('haiku-4-5', thinking('enabled', 4096))],
  [400, '`temperature` is deprecated', claude('opus-4-7', { temperature: 0 })],
  [
    400,
    'top_k: Extra inputs',
    { ...claude('haiku-4-5', { top_k: 1 }), headers: { ...BEARER, 'anthropic-version': '2026-10-21' } },
  ],
  [400, 'only be set to 1', claude('opus-4-6', { temperature: 0, ...thinking('adaptive') })],
  [400, 'cannot both', claude('opus-4-6', { temperature: 0, top_p: 0.5 })],
  [400, 'non-empty', claude('opus-5', { messages: [{ ...user, content: [{ type: 'text', text: '' }] }] })],
  [400, 'unexpected `tool_use_id`', claude('opus-5', { messages: [toolResult] })],
  [400, 'without `tool_result`', claude('opus-5', { messages: [user, toolUse, user] })],
  [404, '`gpt-5.1-codex` does not exist', responses('gpt-5.1-codex')],
  [404, 'only supported in v1/responses', chat('gpt-5.3-codex')],
  [400, "Use 'max_completion_tokens'", chat('gpt-5.1', { max_tokens: 100 })],
  [400, 'at most 16384', chat('gpt-4o', { max_tokens: 32_000 })],
  [400, "'temperature' does not support 0", chat('gpt-6-sol', { temperature: 0 })],
  [400, "'reasoning_effort' is not supported", chat('gpt-4.1', { reasoning_effort: 'low' })],
  [400, "does not support 'none'", responses('gpt-6.2-sol', { reasoning: { effort: 'none' } })],
  [400, 'not supported for gpt-5.4', chat('gpt-5.4', { tools, reasoning_effort: 'low' })],
  [400, 'not supported for gpt-6-sol', chat('gpt-6-sol', { tools })],
  [400, "Unknown parameter: 'enable_thinking'", chat('gpt-5.4', { enable_thinking: true })],
  [400, "when 'stream' is enabled", chat('gpt-5.4', { stream_options: { include_usage: true } })],
  [400, "role 'tool' must be", chat('gpt-5.4', { messages: [{ role: 'tool', tool_call_id: 'a' }] })],
  [400, "Unknown parameter: 'max_tokens'", responses('gpt-5.4', { max_tokens: 100 })],
  [400, 'value >= 16', responses('gpt-5.4', { max_output_tokens: 1 })],
  [400, "'temperature' is not supported", responses('gpt-6-sol', { temperature: 0 })],
  [400, 'No tool call found', responses('gpt-5.4', { input: [callOutput] })],
  [404, 'gemini-2.0-flash is not found', gemini('2.0-flash')],
  [400, 'Unknown name "stream"', gemini('3.8-flash', { stream: true })],
  [400, 'MINIMAL is not supported', gemini('3.8-flash', thinks({ thinkingLevel: 'minimal' }))],
  [400, 'Thinking level is not', gemini('2.5-flash-lite', thinks({ thinkingLevel: 'LOW' }))],
  [400, 'Budget 0', gemini('3.1-pro-preview', thinks({ thinkingBudget: 0 }))],
  [400, 'after a function call', gemini('3.8-flash', { contents: [hi, functionResponse] })],
  [
    400,
    'thought_signature',
    gemini('3.8-flash', { contents: [hi, parts('model', functionCall), functionResponse] }),
  ],
];

test.each(REFUSED)(
  'an invalid request gets %i with "%s", and is recorded',
  async (status, message, request) => {
    const response = await send(request);
    expect([response.status, await response.json()]).toMatchObject([
      status,
      { error: { message: expect.stringContaining(message) } },
    ]);
    expect(provider.rejections.at(-1)).toContain(message);
  },
);

const ACCEPTED: Readonly<Record<string, Request>> = {
  'the default temperature': claude('opus-5-5', { temperature: 1, ...thinking('adaptive') }),
  'a budget for an older Claude': claude('haiku-4-5', { max_tokens: 64_000, ...thinking('enabled', 1024) }),
  'a field of a beta': {
    ...claude('opus-5', { other: 1 }),
    headers: { ...OPUS.headers, 'anthropic-beta': 'b' },
  },
  'max_tokens before GPT-5': chat('gpt-4.1', { max_tokens: 100, temperature: 0 }),
  'tools and temperature without reasoning': chat('gpt-6-sol', {
    tools,
    temperature: 0,
    reasoning_effort: 'none',
  }),
  'tools for GPT-5.4 without an effort': chat('gpt-5.4', { tools }),
  'a result for a stored call': responses('gpt-5.4', { input: [callOutput], previous_response_id: 'resp_1' }),
  'any parameter for a local model': chat('qwen3:8b', { max_tokens: 1e6, enable_thinking: true }),
  'a key in the query': { ...FLASH, path: `${FLASH.path}?key=${KEY}`, headers: {} },
  'a local model in the list': { path: '/v1/models/qwen3%3A8b', headers: BEARER },
};

test.each(Object.entries(ACCEPTED))('the provider accepts %s', async (_title, request) => {
  const response = await send(request);
  expect([response.status, await response.json()]).toEqual([
    200,
    expect.not.objectContaining({ error: expect.anything() }),
  ]);
});

test('a call names its prompt, its tools and the results so far, and a refused one its reason', async () => {
  await send(claude('opus-5', { messages: [user, toolUse, toolResult], tools: [{ name: 'bash' }] }));
  await send(
    claude('opus-5', { messages: [user, toolUse, toolResult, { ...user, content: 'More' }], top_k: 1 }),
  );
  expect(provider.calls.slice(-2)).toMatchObject([
    { api: 'messages', model: 'claude-opus-5', prompt: 'Hi', tools: ['bash'], step: 1, hasNewResult: true },
    { prompt: 'More', step: 1, hasNewResult: false, rejection: '`top_k` is deprecated for this model.' },
  ]);
});

test('a stream of Chat Completions has no usage unless the request asks for it', async () => {
  const stream = async (fields: object) => (await send(chat('gpt-5.4', { stream: true, ...fields }))).text();
  expect(await stream({})).not.toContain('prompt_tokens');
  expect(await stream({ stream_options: { include_usage: true } })).toContain('prompt_tokens');
});

test('a local server needs no key, and an error in the script of a test fails that test', async () => {
  const local = await startTestProvider({ models: ['m'], answer: () => Promise.reject(new Error('a typo')) });
  expect((await send({ ...chat('m'), headers: {} }, local.url)).status).toBe(500);
  await expect(local[Symbol.asyncDispose]()).rejects.toMatchObject({ cause: { message: 'a typo' } });
});
