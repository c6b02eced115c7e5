import { CallError, type repositories as contract, type RequestOf } from '@whoosh/contracts';
import { type DB } from '@whoosh/db';
import { type Clock } from '@whoosh/stdx';
import { type Kysely } from 'kysely';
import { isMonitored } from '../domain/repository.ts';
import { repositoryView, type RepositoryStore } from '../store.ts';

interface Dependencies {
  readonly db: Kysely<DB>;
  readonly repositories: RepositoryStore;
  readonly clock: Clock;
  readonly scanNow: () => void;
}

/** Requests a scan and returns at once. `scan` of the repository shows the progress. */
export function syncRepository({ db, repositories, clock, scanNow }: Dependencies) {
  return async ({ id }: RequestOf<typeof contract.syncRepository>): Promise<contract.RepositoryView> => {
    if (!isMonitored(await repositories.get(db, id)))
      throw new CallError(
        'failed_precondition',
        'This repository is removed or disabled. Add or enable it again to scan it.',
      );
    await repositories.requestScan(db, id, clock.now());
    scanNow();
    return repositoryView(await repositories.get(db, id));
  };
}
