import { type DB } from '@whoosh/db';
import { type Forge, isUnavailableAfter } from '@whoosh/forge';
import { type Clock } from '@whoosh/stdx';
import { type Kysely } from 'kysely';
import { isMonitored } from '../repositories/domain/repository.ts';
import { type RepositoryStore } from '../repositories/store.ts';
import { type IssueRecorder } from './issue-recorder.ts';
import { type TriggerCheckStore } from './triggers/trigger-check-store.ts';

interface Dependencies {
  readonly db: Kysely<DB>;
  readonly forge: Forge;
  readonly recorder: IssueRecorder;
  readonly repositories: RepositoryStore;
  readonly triggerChecks: TriggerCheckStore;
  readonly clock: Clock;
}

const CHECKS_PER_ROUND = 20;

/** Reads the issues again for which Gitea did not tell who has set their label. */
export async function retryTriggerChecks(deps: Dependencies): Promise<void> {
  const { db, forge, triggerChecks, repositories, recorder, clock } = deps;
  // Each check that is taken waits longer the next time, and an outage must not delay them.
  if (forge.state !== 'ok') return;
  for (let count = 0; count < CHECKS_PER_ROUND; count += 1) {
    const due = await triggerChecks.takeDue(db, clock.now());
    if (due === undefined) return;
    const { repositoryId, number } = due;
    const repository = await repositories.get(db, repositoryId);
    if (!isMonitored(repository)) {
      await triggerChecks.remove(db, repositoryId, number);
      continue;
    }
    try {
      await recorder.recordNumber(repository, number, 'poll');
      // Also when the issue does not exist any more.
      await triggerChecks.remove(db, repositoryId, number);
    } catch (error) {
      // The recorder has named the problem. The next attempt is planned already.
      if (await isUnavailableAfter(forge, error)) return;
    }
  }
}
