/** What the token of WHOOSH must be allowed to do. */
export interface Right {
  readonly name: string;
  readonly scope: string;
  /** A request that needs the scope and changes nothing: its repository or organisation does not exist. */
  readonly method: 'GET' | 'POST';
  readonly path: string;
  /** Only repositories of organisations need it. */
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

/**
 * Undefined when the token has the right. Gitea checks the scopes of a token before it looks for the repository, so 404 means that the
 * scope is there.
 *
 * @param status undefined for a network error
 */
export function rightProblem(
  { scope, isOptional = false }: Right,
  status: number | undefined,
  reason: string,
): string | undefined {
  if (status === 403) {
    const need = isOptional ? 'Repositories of organisations need it.' : 'Create a token with it in Gitea.';
    return `The token lacks the scope ${scope}. ${need}`;
  }
  const hasScope = status !== undefined && status !== 401 && status < 500;
  return hasScope ? undefined : reason;
}
