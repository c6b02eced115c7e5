/** Finds out which scopes a token has. Gitea checks the scope before it looks for the object, so "not found" means that it is there. */
import * as z from 'zod';
import { isDependencyUnavailable } from '@whoosh/contracts/failures';
import { ForgeError } from '../errors.ts';
import { type Forge } from '../forge.ts';
import { type TokenCheck } from '../model.ts';
import { Flag, OptionalTime, UserDocument } from './documents.ts';
import { type Api } from './http/api.ts';
import { recover } from './http/errors.ts';

interface Right {
  readonly name: string;
  readonly scope: string;
  /** A request that needs the scope and changes nothing: its repository or organization does not exist. */
  readonly method: 'GET' | 'POST';
  readonly path: string;
  /** Only repositories of organizations need it. */
  readonly isOptional?: boolean;
}

const NOWHERE = '/repos/whoosh-rights-check/none';

export const RIGHTS: readonly Right[] = [
  { name: 'Read its own user', scope: 'read:user', method: 'GET', path: '/user' },
  { name: 'Create issues and labels', scope: 'write:issue', method: 'POST', path: `${NOWHERE}/issues` },
  {
    name: 'Push branches and open pull requests',
    scope: 'write:repository',
    method: 'POST',
    path: `${NOWHERE}/pulls`,
  },
  {
    name: 'Read organisations',
    scope: 'read:organization',
    method: 'GET',
    path: '/orgs/whoosh-rights-check',
    isOptional: true,
  },
];

export async function checkToken(api: Api): ReturnType<Forge['checkToken']> {
  let login: string | null = null;
  const checks = RIGHTS.map(async (right): Promise<TokenCheck> => {
    const { name, method, path, isOptional = false } = right;
    try {
      if (path === '/user') ({ login } = await api.get(path, UserDocument));
      else await api.send(method, path, method === 'POST' ? {} : undefined);
      return { name, isOptional, problem: null, isTokenRejected: false };
    } catch (error) {
      // When the user cannot be read for such a reason, all other requests fail too.
      if (!(error instanceof ForgeError) || (path === '/user' && isDependencyUnavailable(error))) throw error;
      const isTokenRejected = error.code === 'permission_denied';
      return { name, isOptional, problem: rightProblem(right, error), isTokenRejected };
    }
  });
  return { checks: await Promise.all(checks), login };
}

/** Gitea gives the year 1970 as the last sign-in of a user who has had none. */
export async function isTokenOnlyUser(api: Api): Promise<boolean> {
  const Account = z.object({ is_admin: Flag, last_login: OptionalTime });
  const account = await api.get('/user', Account).catch(recover(undefined, 'forbidden'));
  return account?.last_login === 0 && !account.is_admin;
}

/** Null when the error shows that the token has the scope. */
export function rightProblem(
  { scope, isOptional = false }: Right,
  { kind, code, message }: ForgeError,
): string | null {
  if (kind === 'forbidden') {
    const need = isOptional ? 'Repositories of organisations need it.' : 'Create a token with it in Gitea.';
    return `The token lacks the scope ${scope}. ${need}`;
  }
  return kind === 'unauthenticated' || code === 'unavailable' ? message : null;
}
