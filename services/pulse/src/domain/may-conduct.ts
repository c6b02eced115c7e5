import { CallError, type Principal } from '@whoosh/contracts';

/**
 * A caller that the admin port has accepted: it has the admin token, or none is configured. A forwarded change
 * names this principal to the leader, because NATS calls without one change nothing.
 */
export const ADMIN_PORT_CALLER: Principal = { kind: 'system', id: 'admin-port', role: 'admin' };

/**
 * Throws unless this caller may change the tempo. With an admin token for HTTP, calls over NATS need an admin
 * too. NATS permissions decide who may call at all. The gateway names the user.
 */
export function requireAdmin(isGuarded: boolean, principal: Principal | undefined): void {
  if (!isGuarded) return;
  if (principal === undefined)
    throw new CallError('unauthenticated', 'The call has no identity. Only an admin may change the tempo.');
  if (principal.role !== 'admin')
    throw new CallError('permission_denied', 'Only an admin may change the tempo.');
}
