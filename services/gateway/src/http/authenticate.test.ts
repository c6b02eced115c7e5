import { SignJWT, UnsecuredJWT } from 'jose';
import { expect, test, vi } from 'vitest';
import { Authenticator } from './authenticate.ts';

const NOW = 'a-secret-of-at-least-32-characters!';
const BEFORE = 'the-secret-that-was-in-use-before-it';
const authenticator = new Authenticator(
  { jwt: [NOW, BEFORE], serviceTokens: ['token-a', 'token-b'] },
  {
    tokens: { rightsReader: () => () => Promise.resolve({ kind: 'limited', repositories: new Map() }) },
    sessions: { identify: () => Promise.resolve(undefined) },
  },
);

const signed = (secret: string, claims: Record<string, unknown>, alg = 'HS256') =>
  new SignJWT(claims).setProtectedHeader({ alg }).sign(new TextEncoder().encode(secret));
const exp = Math.floor(Date.now() / 1_000) + 60;
const who = { user_id: 'ada', role: 'admin', exp };

test.each([
  ['the secret in use', () => signed(NOW, who)],
  ['the secret before it', () => signed(BEFORE, who)],
])('accepts a token with %s', async (_name, token) => {
  const identity = await authenticator.identify(`Bearer ${await token()}`, false);
  expect(identity).toMatchObject({ known: true, caller: { principal: { id: 'ada', role: 'admin' } } });
});

test.each<[string, () => string | undefined | Promise<string>, string]>([
  ['no header', () => undefined, 'missing'],
  ['an empty header', () => '', 'missing'],
  ['another scheme', () => 'Basic YTpi', 'malformed'],
  ['a foreign secret', async () => `Bearer ${await signed('x'.repeat(32), who)}`, 'unknown'],
  ['no signature at all', () => `Bearer ${new UnsecuredJWT(who).encode()}`, 'unknown'],
  ['another algorithm', async () => `Bearer ${await signed(NOW.repeat(2), who, 'HS512')}`, 'unknown'],
  ['no end', async () => `Bearer ${await signed(NOW, { user_id: 'ada', role: 'admin' })}`, 'unknown'],
  ['an unknown role', async () => `Bearer ${await signed(NOW, { ...who, role: 'root' })}`, 'unknown'],
  ['an end in the past', async () => `Bearer ${await signed(NOW, { ...who, exp: exp - 3_600 })}`, 'expired'],
  ['an unknown token', () => 'Bearer token-c', 'unknown'],
])('rejects %s (%#)', async (_name, header, why) => {
  expect(await authenticator.identify(await header(), false)).toEqual({ known: false, why });
});

test('a token that was accepted before expires, and is no model token', async () => {
  const token = await signed(NOW, who);
  expect(await authenticator.identifyToken(token)).toMatchObject({ known: true });
  expect(await authenticator.identifyModel(token)).toEqual({ known: false, why: 'unknown' });
  vi.useFakeTimers({ toFake: ['Date'], now: (exp + 6) * 1_000 });
  const later = await authenticator.identifyToken(token).finally(() => vi.useRealTimers());
  expect(later).toEqual({ known: false, why: 'expired' });
});

test('accepts service tokens, and join tokens only for the registration', async () => {
  expect(await authenticator.identify('Bearer token-b', false)).toMatchObject({
    caller: { principal: { kind: 'service' } },
  });
  expect(await authenticator.identify('Bearer abcdef', true)).toMatchObject({
    caller: { principal: { kind: 'join' } },
  });
  // An invalid JWT does not count as a join token.
  const foreign = `Bearer ${await signed('x'.repeat(32), who)}`;
  expect(await authenticator.identify(foreign, true)).toEqual({ known: false, why: 'unknown' });
});
