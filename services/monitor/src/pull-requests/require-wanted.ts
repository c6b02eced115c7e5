import { type Connection } from '@whoosh/db';
import { type ForgeRepository, type PullRequest } from '@whoosh/forge';
import { type Task } from '../tasks/domain/task.ts';
import * as workStore from '../tasks/work-store.ts';

/** The task was cancelled, its next attempt has begun, or its pull request has changed, while results were published. */
export class AttemptEnded extends Error {
  override readonly name = 'AttemptEnded';
}

/** Gitea may need seconds for each response. So this comes before each change that people see. */
export async function requireWanted(
  { db }: { readonly db: Connection },
  { id: taskId, attempt }: Task,
): Promise<void> {
  if (!(await workStore.isWanted(db, { taskId, attempt }))) throw new AttemptEnded('the attempt has ended');
}

/** What a judgement of an open pull request rests on. */
const JUDGED = ['state', 'headCommit', 'baseBranch', 'baseCommit', 'isDraft', 'title'] as const;

/** Reads the pull request again, as the last request before a change. After an act of a person, the reconciliation begins again. */
export async function requireUnchanged(
  { pulls }: ForgeRepository,
  judged: PullRequest,
): Promise<PullRequest> {
  const present = await pulls.find(judged.number);
  if (present === undefined || JUDGED.some((fact) => present[fact] !== judged[fact]))
    throw new AttemptEnded('the pull request has changed');
  return present;
}
