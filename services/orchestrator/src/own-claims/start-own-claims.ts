import { AdvisoryLock, type LockConnection } from '@whoosh/db';
import { supervise } from '@whoosh/lifecycle';
import { OwnClaims, type OwnClaimsOptions } from './own-claims.ts';

/** Reports the work of WHOOSH itself in StatusClaims. Only the replica with the lock sends them. */
export function startOwnClaims(
  options: Omit<OwnClaimsOptions, 'hasLock'> & { readonly locks: LockConnection },
  resources: AsyncDisposableStack,
): void {
  const { locks, log } = options;
  const lock = new AdvisoryLock({ connection: locks, name: 'claims of whoosh' });
  const claims = new OwnClaims({ ...options, hasLock: () => lock.tryAcquire() });
  resources.use(supervise('own claims', (signal) => claims.run(signal), { log }));
}
