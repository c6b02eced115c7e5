import { expect, test } from 'vitest';
import { prepareBody } from './model-request.ts';

const own = { type: 'function', name: 'read_file' };
const NO_SEARCH = { maySearch: false };
const added = (definition: object) => ({
  type: 'tool_addition',
  tool: { type: 'tool_definition', definition },
});

test.each([
  [
    'messages',
    { tools: [own, { type: 'web_search_20250305' }], tool_choice: 'auto' },
    { tools: [own], tool_choice: 'auto' },
    ['web_search_20250305'],
  ],
  [
    'messages',
    { mcp_servers: [{}], fallbacks: [{}], speed: 'fast' },
    {},
    ['mcp_servers', 'fallbacks', 'speed'],
  ],
  [
    'responses',
    { tools: [own, { type: 'web_search_preview' }, { type: 'mcp' }] },
    { tools: [own] },
    ['web_search_preview', 'mcp'],
  ],
  [
    'gemini',
    { tools: [{ googleSearch: {}, functionDeclarations: [own] }, { url_context: {} }] },
    { tools: [{ functionDeclarations: [own] }] },
    ['googleSearch', 'url_context'],
  ],
  [
    'gemini',
    { tools: { codeExecution: {}, functionDeclarations: [own] } },
    { tools: [{ functionDeclarations: [own] }] },
    ['codeExecution'],
  ],
  [
    'chat',
    { plugins: [{ id: 'web' }], models: ['a'], service_tier: 'priority', model: 'b' },
    { model: 'b' },
    ['plugins', 'models', 'service_tier'],
  ],
  [
    'responses',
    { prompt: { id: 'pmpt_1' }, background: true, tools: [own, { type: 'new\none' }] },
    { tools: [own] },
    ['new_one', 'prompt', 'background'],
  ],
  [
    'responses',
    { tools: [{ type: 'namespace', tools: [own, { type: 'mcp' }] }, { type: 'shell' }] },
    { tools: [{ type: 'namespace', tools: [own] }] },
    ['mcp', 'shell'],
  ],
  [
    'messages',
    { tools: [{ name: 'own', input_schema: {} }, { type: 'bash_20250124' }, { type: 'code_execution_1' }] },
    { tools: [{ name: 'own', input_schema: {} }, { type: 'bash_20250124' }] },
    ['code_execution_1'],
  ],
  [
    'responses',
    { input: [{ type: 'additional_tools', tools: [own, { type: 'mcp' }] }] },
    { input: [{ type: 'additional_tools', tools: [own] }] },
    ['mcp'],
  ],
  [
    'responses',
    { tools: [own], input: [{ type: 'tool_search_output', tools: [{ type: 'mcp' }] }] },
    { tools: [own], input: [{ type: 'tool_search_output', tools: [] }] },
    ['mcp'],
  ],
  [
    'messages',
    { messages: [{ content: [added(own), added({ type: 'web_fetch_1' })] }] },
    { messages: [{ content: [added(own)] }] },
    ['web_fetch_1'],
  ],
] as const)(
  'a call of %s loses the tools and settings of the provider, and they are named: %j',
  (api, body, expected, removed) => {
    expect(prepareBody(api, body, NO_SEARCH)).toEqual({ body: expected, removed });
  },
);

test.each([
  { tools: [], service_tier: 'auto', background: false, thinking: { type: 'adaptive' } },
  { messages: [{ content: [{ type: 'tool_use', input: { tools: ['hammer'], content: [{ tools: 1 }] } }] }] },
])('an ordinary call stays as it is: %j', (body) => {
  expect(prepareBody('messages', body, NO_SEARCH)).toEqual({ body, removed: [] });
});

test.each([
  ['messages', { tools: [{ type: 'web_search_20250305' }] }],
  ['responses', { tools: [own, { type: 'web_search' }], tool_choice: { type: 'web_search' } }],
  ['gemini', { tools: [{ googleSearch: {} }] }],
  ['chat', { web_search_options: {} }],
  ['chat', { model: 'openai/gpt-5.4:online' }],
] as const)('a call of %s that exists for a search passes only with the right to search: %j', (api, body) => {
  expect(() => prepareBody(api, body, NO_SEARCH)).toThrow('web_search: true');
  expect(prepareBody(api, body, { maySearch: true })).toEqual({ body, removed: [] });
});

test('the right to search is no right to fetch', () => {
  expect(() => prepareBody('messages', { tools: [{ type: 'web_fetch_1' }] }, { maySearch: true })).toThrow(
    'web_fetch_1',
  );
});

test('asks for the number of tokens in a stream of chat completions only', () => {
  const stream = { stream: true, stream_options: { include_usage: false, other: 1 } };
  expect(prepareBody('chat', stream, NO_SEARCH).body).toEqual({
    stream: true,
    stream_options: { include_usage: true, other: 1 },
  });
  expect(prepareBody('chat', {}, NO_SEARCH).body).toEqual({});
  expect(prepareBody('responses', { stream: true }, NO_SEARCH).body).toEqual({ stream: true });
});
