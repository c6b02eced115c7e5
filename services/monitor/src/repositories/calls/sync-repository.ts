import { type CallContext } from '@whoosh/bus';
import { CallError, type ReplyOf, type repositories as contract, type RequestOf } from '@whoosh/contracts';
import { type DB } from '@whoosh/db';
import { pause } from '@whoosh/lifecycle';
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

/** Below the deadline of a call, so that a long scan never makes the request fail. */
const SCAN_WAIT_MS = 2_000;
const SCAN_CHECK_MS = 50;

/** Requests a scan. The short wait gives the reply the final counts of a small repository; `scan` shows the progress of a large one. */
export function syncRepository({ db, repositories, clock, scanNow }: Dependencies) {
  return async (
    { id }: RequestOf<typeof contract.syncRepository>,
    { signal }: CallContext,
  ): Promise<ReplyOf<typeof contract.syncRepository>> => {
    if (!isMonitored(await repositories.get(db, id)))
      throw new CallError(
        'failed_precondition',
        'This repository is removed or disabled. Add or enable it again to scan it.',
      );
    await repositories.requestScan(db, id, clock.now());
    const requested = repositoryView(await repositories.get(db, id));
    scanNow();
    const waiting = AbortSignal.any([signal, AbortSignal.timeout(SCAN_WAIT_MS)]);
    for (;;) {
      await pause(SCAN_CHECK_MS, waiting);
      const progress = await repositories.getScanProgress(db, id);
      if (progress.repository.scan === null || waiting.aborted) return { ...requested, ...progress };
    }
  };
}
