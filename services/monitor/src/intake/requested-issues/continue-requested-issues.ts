import { type Log } from '@whoosh/lifecycle/telemetry';
import { runDue } from '../../base/run-due.ts';
import * as repositoryStore from '../../repositories/store.ts';
import { createIssue, type CreateIssueDeps } from './create-issue.ts';
import * as requestedIssueStore from './store.ts';

interface Dependencies extends CreateIssueDeps {
  readonly log: Log;
}

/** Continues the requests that the monitor has begun before a crash, or whose caller did not wait for the result. */
export async function continueRequestedIssues(deps: Dependencies): Promise<void> {
  const { db, forge, clock, log } = deps;
  // Each request that is taken waits longer the next time, and an outage must not delay them.
  if (forge.state !== 'ok') return;
  await runDue<requestedIssueStore.StoredRequest>(
    { forge, clock, log },
    {
      failure: 'requested issue not created',
      keyOf: ({ id }) => id,
      due: (now) => requestedIssueStore.takeDue(db, now),
      async run(request) {
        const repository = await repositoryStore.get(db, request.repositoryId);
        if (repository.removedAt === null) await createIssue(deps, repository, request, false);
        else await requestedIssueStore.failed(db, request.id);
      },
    },
  );
}
