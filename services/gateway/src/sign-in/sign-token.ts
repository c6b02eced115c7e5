import { randomUUID } from 'node:crypto';
import { SignJWT } from 'jose';
import { limitClaims, type RepositoryLimit } from '../domain/identity.ts';

type Content = { readonly user: string; readonly expiresAtMs: number } & (
  | { readonly role: string }
  | { readonly limit: RepositoryLimit }
);

export function signToken(content: Content, secret: string): Promise<string> {
  const rights = 'limit' in content ? limitClaims(content.limit) : { role: content.role };
  return new SignJWT({ user_id: content.user, ...rights })
    .setProtectedHeader({ alg: 'HS256', typ: 'JWT' })
    .setJti(randomUUID())
    .setIssuedAt()
    .setExpirationTime(Math.floor(content.expiresAtMs / 1_000))
    .sign(new TextEncoder().encode(secret));
}
