import { expect, test } from 'vitest';
import { keyHeaders, providerUrl } from './addresses.ts';

const AZURE = 'https://a.openai.azure.com';
const CHAT = '/v1/chat/completions';

test.each([
  ['anthropic', 'https://a.test', '/v1/messages?beta=true', 'https://a.test/v1/messages?beta=true'],
  ['anthropic', 'https://a.test/api/v1/', '/v1/messages', 'https://a.test/api/v1/messages'],
  ['anthropic', 'https://a.test/v1/messages', '/v1/models', 'https://a.test/v1/models'],
  [
    'google',
    'https://a.test/v1beta',
    '/v1beta/models/m:generateContent',
    'https://a.test/v1beta/models/m:generateContent',
  ],
  ['openai', 'https://a.test/api/v1', CHAT, 'https://a.test/api/v1/chat/completions'],
  ['openai', 'https://a.test/v1/chat/completions', '/v1/responses', 'https://a.test/v1/responses'],
  ['openai', 'http://a.test:4000', CHAT, 'http://a.test:4000/chat/completions'],
  ['openai', `${AZURE}/`, CHAT, `${AZURE}/openai/v1/chat/completions`],
  [
    'openai',
    `${AZURE}/openai/deployments/d?api-version=1`,
    CHAT,
    `${AZURE}/openai/deployments/d/chat/completions?api-version=1`,
  ],
  [
    'openai',
    `${AZURE}/openai/deployments/d/chat/completions?api-version=1`,
    '/v1/responses',
    `${AZURE}/openai/responses?api-version=1`,
  ],
] as const)('%s at %s gets %s at %s', (provider, base, path, expected) => {
  expect(providerUrl(provider, base, path).href).toBe(expected);
});

test('Azure gets the key in its own header too', () => {
  expect(keyHeaders('openai', new URL(AZURE), 'k')).toEqual({ authorization: 'Bearer k', 'api-key': 'k' });
  expect(keyHeaders('openai', new URL('https://a.test'), 'k')).toEqual({ authorization: 'Bearer k' });
});
