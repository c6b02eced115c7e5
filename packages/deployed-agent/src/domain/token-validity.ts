import { parseJson } from '@whoosh/stdx';

/** For a token that does not say how long it is valid. */
const UNKNOWN_MS = 10 * 60_000;

/** How long a token is valid, by its own claims (RFC 7519): the clocks of two machines differ, so a time of expiry says little. */
export function tokenValidityMs(token: string): number {
  const { exp, iat } = claimsOf(token);
  return typeof exp === 'number' && typeof iat === 'number' ? Math.max(0, exp - iat) * 1_000 : UNKNOWN_MS;
}

function claimsOf(token: string): { readonly exp?: unknown; readonly iat?: unknown } {
  const claims = parseJson(Buffer.from(token.split('.')[1] ?? '', 'base64url').toString());
  return typeof claims === 'object' && claims !== null ? claims : {};
}
