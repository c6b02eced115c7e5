import { runDue } from '../base/run-due.ts';
import { isMonitored } from '../repositories/domain/repository.ts';
import * as repositoryStore from '../repositories/store.ts';
import { type Shared } from '../tasks/shared.ts';
import { type IssueRecorder } from './issue-recorder.ts';
import * as triggerCheckStore from './triggers/trigger-check-store.ts';

interface Dependencies extends Pick<Shared, 'db' | 'forge' | 'clock' | 'log'> {
  readonly recorder: IssueRecorder;
}

/** Reads the issues again for which Gitea did not tell who has set their label. */
export async function retryTriggerChecks(deps: Dependencies): Promise<void> {
  const { db, forge, recorder, clock } = deps;
  // Each check that is taken waits longer the next time, and an outage must not delay them.
  if (forge.state !== 'ok') return;
  await runDue<triggerCheckStore.DueCheck>(
    { forge, clock, log: deps.log },
    {
      failure: 'label not checked',
      keyOf: ({ repositoryId, number }) => `${repositoryId}#${number}`,
      due: (now) => triggerCheckStore.takeDue(db, now),
      async run({ repositoryId, number }) {
        const repository = await repositoryStore.get(db, repositoryId);
        // After a failure, the recorder has named the problem.
        if (isMonitored(repository)) await recorder.recordNumber(repository, number, 'poll');
        await triggerCheckStore.remove(db, repositoryId, number);
      },
    },
  );
}
