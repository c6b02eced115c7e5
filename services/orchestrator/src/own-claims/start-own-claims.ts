import { type Secret } from '@whoosh/config';
import { AdvisoryLock } from '@whoosh/db';
import { supervise } from '@whoosh/lifecycle';
import { OwnClaims, type OwnClaimsOptions } from './own-claims.ts';

/** Reports the work of WHOOSH itself in StatusClaims. Only the replica with the lock sends them. */
export function startOwnClaims(
  options: Omit<OwnClaimsOptions, 'hasLock'> & { readonly databaseUrl: Secret },
  resources: AsyncDisposableStack,
): void {
  const { databaseUrl: url, log } = options;
  const lock = resources.use(new AdvisoryLock({ url, name: 'claims of whoosh', log }));
  const claims = new OwnClaims({ ...options, hasLock: () => lock.tryAcquire() });
  resources.use(supervise('own claims', (signal) => claims.run(signal), { log }));
}
