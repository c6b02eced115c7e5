/** The columns of `task_attempts` with the commits that a pull request had when the monitor read it last. */
import { type Connection } from '@whoosh/db';
import { type PullRequest } from '@whoosh/forge';
import { type Instant } from '@whoosh/stdx';
import { type NotNull, sql } from 'kysely';
import { ofAttempt } from '../../base/row-keys.ts';
import { type AttemptKey } from '../../tasks/domain/work.ts';

/** The condition of the index `idx_task_attempts_open`. */
const IS_OPEN = sql<boolean>`pull_request_state in ('draft', 'open')`;

export interface WatchedBase {
  readonly repositoryId: string;
  readonly giteaId: number;
  readonly branch: string;
  readonly hasWebhook: boolean;
}

/** Returns when the present head was first seen, and the head before it. */
export async function seeCommits(
  db: Connection,
  key: AttemptKey,
  { headCommit, baseCommit }: PullRequest,
  now: Instant,
): Promise<{ at: Instant; earlierHead: string | null }> {
  const row = await db
    .selectFrom('task_attempts')
    .select(['seen_head', 'seen_head_at', 'earlier_head', 'seen_base'])
    .where(ofAttempt(key))
    .executeTakeFirstOrThrow();
  const isNew = row.seen_head !== headCommit;
  // A clock can be set back.
  const at = isNew ? now : Math.min(now, row.seen_head_at?.getTime() ?? now);
  const earlierHead = isNew ? row.seen_head : row.earlier_head;
  if (isNew || row.seen_base !== baseCommit || row.seen_head_at?.getTime() !== at)
    await db
      .updateTable('task_attempts')
      .set({
        seen_head: headCommit,
        seen_head_at: new Date(at),
        earlier_head: earlierHead,
        seen_base: baseCommit,
      })
      .where(ofAttempt(key))
      .execute();
  return { at, earlierHead };
}

/** The branches into which open pull requests want to be merged. */
export async function listWatchedBases(db: Connection): Promise<WatchedBase[]> {
  const rows = await db
    .selectFrom('task_attempts as work')
    .innerJoin('tasks as task', (join) =>
      join.onRef('task.id', '=', 'work.task_id').onRef('task.attempt', '=', 'work.attempt'),
    )
    .innerJoin('repositories as repository', 'repository.id', 'task.repository_id')
    .select(['repository.id', 'repository.gitea_id', 'repository.webhook', 'work.base_branch'])
    .distinct()
    .where('work.due_at', 'is not', null)
    .where(IS_OPEN)
    .where('work.seen_base', 'is not', null)
    .where('repository.removed_at', 'is', null)
    .$narrowType<{ base_branch: NotNull }>()
    .execute();
  return rows.map((row) => ({
    repositoryId: row.id,
    giteaId: Number(row.gitea_id),
    branch: row.base_branch,
    hasWebhook: row.webhook === 'installed',
  }));
}

/** Makes the open pull requests due that were read with another tip of this base. Returns how many. */
export async function baseMoved(
  db: Connection,
  { repositoryId, branch }: Pick<WatchedBase, 'repositoryId' | 'branch'>,
  tip: string,
  now: Instant,
): Promise<number> {
  const { numUpdatedRows } = await db
    .updateTable('task_attempts')
    .from('tasks')
    .whereRef('tasks.id', '=', 'task_attempts.task_id')
    .whereRef('tasks.attempt', '=', 'task_attempts.attempt')
    .where('tasks.repository_id', '=', repositoryId)
    .where('task_attempts.base_branch', '=', branch)
    .where(IS_OPEN)
    .where('task_attempts.seen_base', '<>', tip)
    .set({ due_at: new Date(now) })
    .executeTakeFirstOrThrow();
  return Number(numUpdatedRows);
}
