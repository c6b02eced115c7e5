import { type HandlerOf } from '@whoosh/bus';
import { CallError, type repositories as contract } from '@whoosh/contracts';
import { pause } from '@whoosh/lifecycle';
import { isMonitored } from '../domain/repository.ts';
import * as repositoryStore from '../store.ts';
import { type CallDeps } from './deps.ts';

/** Below the deadline of a call, so that a long scan never makes the request fail. */
const SCAN_WAIT_MS = 2_000;
const SCAN_CHECK_MS = 50;

/** Requests a scan. The short wait gives the reply the final counts of a small repository; `scan` shows the progress of a large one. */
export function syncRepository(deps: CallDeps): HandlerOf<typeof contract.syncRepository> {
  const { db, clock, scanNow } = deps;
  return async ({ id }, { signal }) => {
    if (!isMonitored(await repositoryStore.get(db, id)))
      throw new CallError(
        'failed_precondition',
        'This repository is removed or disabled. Add or enable it again to scan it.',
      );
    await repositoryStore.requestScan(db, id, clock.now());
    const requested = repositoryStore.repositoryView(await repositoryStore.get(db, id));
    scanNow();
    const waiting = AbortSignal.any([signal, AbortSignal.timeout(SCAN_WAIT_MS)]);
    for (;;) {
      await pause(SCAN_CHECK_MS, waiting);
      const progress = await repositoryStore.getScanProgress(db, id);
      if (progress.repository.scan === null || waiting.aborted) return { ...requested, ...progress };
    }
  };
}
