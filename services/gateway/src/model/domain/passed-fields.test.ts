import { describe, expect, test } from 'vitest';
import { forwardedHeaders, forwardedQuery, modelTokenOf, returnedHeaders } from './passed-fields.ts';
import { modelError } from './model-error.ts';

describe('the token of an agent', () => {
  const places = [
    [{ authorization: 'Bearer secret' }, {}],
    [{ 'x-api-key': 'secret' }, {}],
    [{ 'x-goog-api-key': 'secret' }, {}],
    [{ 'api-key': 'secret' }, {}],
    [{}, { key: 'secret' }],
  ] as const;

  test('is that of the agent host when the agent sends a key too', () => {
    const headers = { authorization: 'Bearer own', 'x-api-key': 'secret', 'x-goog-api-key': 'own' };
    expect(modelTokenOf(headers, { key: 'own' })).toBe('secret');
  });

  test.each(places)('is found in %j %j, and not forwarded', (headers, query) => {
    expect(modelTokenOf(headers, query)).toBe('secret');
    const all = { ...headers, accept: '*/*', cookie: 'secret', 'x-unknown': 'secret' };
    expect(forwardedHeaders(all)).toEqual({ accept: '*/*' });
    expect(forwardedQuery({ ...query, alt: 'sse' })).toBe('?alt=sse');
  });
});

test('limits of the provider reach the agent, cookies do not', () => {
  const headers = { 'retry-after': '7', 'anthropic-ratelimit-tokens-reset': 'soon', 'set-cookie': ['a'] };
  expect(returnedHeaders(headers).map(([name]) => name)).toEqual([
    'retry-after',
    'anthropic-ratelimit-tokens-reset',
  ]);
});

test('each provider has its own form of an error', () => {
  const failure = { status: 402, code: 'budget_exhausted', message: 'used up', details: {} };
  expect(modelError('anthropic', failure)).toEqual({
    type: 'error',
    error: { type: 'billing_error', message: 'used up' },
  });
  expect(modelError('openai', failure)).toMatchObject({
    error: { code: 'insufficient_quota', message: 'used up' },
  });
  expect(modelError('google', failure)).toMatchObject({
    error: { code: 402, status: 'FAILED_PRECONDITION' },
  });
});
