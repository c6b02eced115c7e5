import { type Connection } from '@whoosh/db';
import { type Instant } from '@whoosh/stdx';
import { type Service } from '../../base/service.ts';
import { storeProblem } from '../../repositories/store-problem.ts';
import * as repositoryStore from '../../repositories/store.ts';
import { type SetupState } from './domain/setup-state.ts';

/** Marks a repository as not set up, or removes this mark. */
export async function recordSetup(
  deps: Pick<Service, 'db' | 'writer' | 'clock'>,
  repositoryId: string,
  state: SetupState | undefined,
): Promise<void> {
  if (state === undefined) return;
  const repository = await repositoryStore.get(deps.db, repositoryId);
  if (repository.defaultBranch === state.branch)
    await storeProblem(deps, repository, 'setup', state.cause ?? undefined);
}

/** After a setup run has passed, the drafts that were not checked get another run. */
export async function makeDraftsDue(db: Connection, repositoryId: string, now: Instant): Promise<void> {
  await db
    .updateTable('task_attempts')
    .where('pull_request_state', '=', 'draft')
    .where('due_at', 'is not', null)
    .where('task_id', 'in', db.selectFrom('tasks').select('id').where('repository_id', '=', repositoryId))
    .set({ due_at: new Date(now) })
    .execute();
}
