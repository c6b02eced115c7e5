import { type DB } from '@whoosh/db';
import { type Forge } from '@whoosh/forge';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { type Clock } from '@whoosh/stdx';
import { type Kysely } from 'kysely';
import { runDue } from '../base/run-due.ts';
import { isMonitored } from '../repositories/domain/repository.ts';
import { type RepositoryStore } from '../repositories/store.ts';
import { type IssueRecorder } from './issue-recorder.ts';
import { type TriggerCheckStore, type DueCheck } from './triggers/trigger-check-store.ts';

interface Dependencies {
  readonly db: Kysely<DB>;
  readonly forge: Forge;
  readonly recorder: IssueRecorder;
  readonly repositories: RepositoryStore;
  readonly triggerChecks: TriggerCheckStore;
  readonly clock: Clock;
  readonly log: Log;
}

/** Reads the issues again for which Gitea did not tell who has set their label. */
export async function retryTriggerChecks(deps: Dependencies): Promise<void> {
  const { db, forge, triggerChecks, repositories, recorder, clock } = deps;
  // Each check that is taken waits longer the next time, and an outage must not delay them.
  if (forge.state !== 'ok') return;
  await runDue<DueCheck>(
    { forge, clock, log: deps.log },
    {
      failure: 'label not checked',
      keyOf: ({ repositoryId, number }) => `${repositoryId}#${number}`,
      due: (now) => triggerChecks.takeDue(db, now),
      async run({ repositoryId, number }) {
        const repository = await repositories.get(db, repositoryId);
        // After a failure, the recorder has named the problem.
        if (isMonitored(repository)) await recorder.recordNumber(repository, number, 'poll');
        await triggerChecks.remove(db, repositoryId, number);
      },
    },
  );
}
