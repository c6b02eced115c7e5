import { type Request, type Response } from 'express';
import { ACCESS, isAllowed, type Access } from '../domain/access.ts';
import { HttpError } from '../domain/failure.ts';
import { type KnownCaller, SESSION_ENDED } from '../domain/identity.ts';
import { type LimitedAccess, LIMITED_REFUSAL } from '../domain/limited-access.ts';
import { stateOf } from './request-state.ts';

const SENTENCES = {
  missing: 'This request needs a token. Send the header `Authorization: Bearer <token>`.',
  malformed: 'The Authorization header is invalid. Send `Authorization: Bearer <token>`.',
  unknown: 'The token is invalid.',
  ended: SESSION_ENDED,
  revoked: 'The token was revoked. Ask an administrator for a new one.',
  expired: 'The token has expired. Ask an operator for a new one.',
} as const;

interface Exceptions {
  readonly allowsRuns?: boolean;
  /** Without it, a caller who is limited to repositories gets 403. With it, the route must enforce the limit. */
  readonly limited?: LimitedAccess;
}

/** Returns the caller. Throws 401 without a valid token, and 403 when the role of the token is not sufficient. */
export function authorize(
  access: Access,
  request: Request,
  response: Response,
  { allowsRuns = false, limited = 'refused' }: Exceptions = {},
): KnownCaller {
  const { identity } = stateOf(request);
  if (!identity.known) {
    response.setHeader('WWW-Authenticate', 'Bearer');
    throw new HttpError('unauthenticated', SENTENCES[identity.why]);
  }
  // An administrator who has signed in has `readRights` too, so that a sign-out ends their streams.
  const isLimited = identity.caller.readRights !== undefined && identity.caller.principal.role !== 'admin';
  if (isLimited && limited === 'refused') throw new HttpError('permission_denied', LIMITED_REFUSAL);
  const needsWriteAccess = isLimited && typeof limited === 'object' && 'write' in limited;
  if (!needsWriteAccess && !isAllowed(access, identity.caller.principal)) {
    throw new HttpError(
      'permission_denied',
      `This token has the role ${identity.caller.principal.role}. The request needs: ${ACCESS[access].label}.`,
    );
  }
  if (identity.caller.principal.run_id !== undefined && !allowsRuns) {
    throw new HttpError('permission_denied', 'The token of a run is only valid for the work of this run.');
  }
  return identity.caller;
}
