import { isUnavailableAfter } from '@whoosh/forge';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { type RepositoryStore } from '../../repositories/store.ts';
import { createIssue, type CreateIssueDeps } from './create-issue.ts';

interface Dependencies extends CreateIssueDeps {
  readonly repositories: RepositoryStore;
  readonly log: Log;
}

const REQUESTS_PER_ROUND = 20;

/** Continues the requests that the monitor has begun before a crash, or whose caller did not wait for the result. */
export async function continueRequestedIssues(deps: Dependencies): Promise<void> {
  const { db, forge, repositories, requestedIssues, clock, log } = deps;
  // Each request that is taken waits longer the next time, and an outage must not delay them.
  if (forge.state !== 'ok') return;
  for (let count = 0; count < REQUESTS_PER_ROUND; count += 1) {
    // One at a time: its time runs while the job works on it.
    const request = await requestedIssues.takeDue(db, clock.now());
    if (request === undefined) return;
    const repository = await repositories.get(db, request.repositoryId);
    if (repository.removedAt !== null) {
      await requestedIssues.failed(db, request.id);
      continue;
    }
    try {
      await createIssue(deps, repository, request, false);
    } catch (error) {
      log.warn(
        { err: error, repository: repository.fullName },
        'requested issue not created, trying again later',
      );
      if (await isUnavailableAfter(forge, error)) return;
    }
  }
}
