import { describe, expect, test } from 'vitest';
import { findModelRoute } from './routes.ts';

describe('the relay forwards', () => {
  test.each([
    ['anthropic', 'POST', '/v1/messages', 'messages'],
    ['anthropic', 'POST', '/v1/messages/count_tokens', undefined],
    ['anthropic', 'GET', '/v1/models/claude-opus-5', undefined],
    ['openai', 'POST', '/v1/chat/completions', 'chat'],
    ['openai', 'POST', '/v1/responses', 'responses'],
    ['openai', 'GET', '/v1/models', undefined],
    ['google', 'POST', '/v1beta/models/gemini-2.5-pro:streamGenerateContent', 'gemini'],
    ['google', 'POST', '/v1beta/models/gemini-2.5-pro:countTokens', undefined],
  ] as const)('%s %s %s', (provider, method, path, api) => {
    expect(findModelRoute(provider, method, path)).toMatchObject({ path, api });
  });

  test('the model that the path names', () => {
    const path = '/v1beta/models/gemini-2.5-pro:generateContent';
    expect(findModelRoute('google', 'POST', path)?.model).toBe('gemini-2.5-pro');
  });
});

test.each([
  ['anthropic', 'GET', '/v1/messages'],
  ['anthropic', 'POST', '/v1/messages/batches'],
  ['anthropic', 'GET', '/v1/organizations/api_keys'],
  ['openai', 'POST', '/v1/files'],
  ['openai', 'GET', '/v1/responses/resp_1'],
  ['openai', 'POST', '/v1/chat/completions/../../files'],
  ['openai', 'GET', '/v1/models/..'],
  ['google', 'POST', '/v1beta/models/gemini:batchGenerateContent'],
  ['google', 'POST', '/v1beta/cachedContents'],
  ['google', 'POST', '/v1beta/models/%2e%2e:generateContent'],
] as const)('the relay does not forward %s %s %s', (provider, method, path) => {
  expect(findModelRoute(provider, method, path)).toBeUndefined();
});
