import * as z from 'zod';
import { gateway } from '@whoosh/contracts';
import { assert } from '@whoosh/stdx';
import { ownRoute, type Route } from './route.ts';

export const SESSION_ROUTES: readonly Route[] = [
  ownRoute('get', '/api/v1/session', {
    who: 'any',
    agentScope: 'all',
    limited: 'open',
    operation: 'getSession',
    message: 'Session',
    description: 'Who the caller is, and which repositories it reaches',
    request: z.strictObject({}),
    reply: gateway.Session,
    handle: async (_request, _context, { id: name, role }, caller) => {
      assert(role !== 'none', 'a join token is valid only for the registration');
      const rights = await caller.readRights?.();
      const limited = rights?.kind === 'limited' ? [...rights.repositories.values()] : undefined;
      return {
        name,
        role,
        signed_in_with: caller.sessionKey === undefined ? ('token' as const) : ('gitea' as const),
        expires_at: caller.expiresAtMs === undefined ? null : new Date(caller.expiresAtMs).toISOString(),
        repositories:
          limited?.map(({ id, name: fullName, mayWrite }) => ({
            id,
            full_name: fullName,
            may_write: mayWrite,
          })) ?? null,
      };
    },
  }),
  ownRoute('post', '/api/v1/tokens', {
    who: 'admin',
    operation: 'createToken',
    status: 201,
    message: 'Token created',
    description:
      'Creates a token that is limited to some repositories. WHOOSH does not store it, so it is valid until it expires or the JWT secret is replaced',
    request: gateway.TokenRequest,
    reply: gateway.CreatedToken,
    errors: ['not_found', 'conflict'],
    handle: async ({ user, repositories, may_write: mayWrite, expires_in_seconds: seconds }, context) => {
      const expiresAtMs = (Math.floor(Date.now() / 1_000) + seconds) * 1_000;
      const created = await context.tokens.create({ user, repositories, mayWrite, expiresAtMs });
      return { ...created, user, expires_at: new Date(expiresAtMs).toISOString() };
    },
  }),
];
