/** The comments that the monitor wants on issues: one per task, attempt and topic, which the column `milestone` holds. The monitor is the only writer of `issue_comments`. */
import { noticeOf, UNQUEUED_COMMENT } from '@whoosh/contracts/sentences';
import { sql } from 'kysely';
import { type Connection, type HasWork } from '@whoosh/db';
import { sha256Hex, type Instant } from '@whoosh/stdx';
import { reconcileWaitMs, isRowDue } from '../../base/due-rows.ts';
import { ofAttempt } from '../../base/row-keys.ts';
import { type CommentText, type Notice } from '../domain/status-comment.ts';
import { PROGRESS_TOPICS, type Section } from '../domain/shared-comment.ts';
import { type AttemptKey } from '../domain/work.ts';

/** Comments with these topics announce what agents do or did. When a task is cancelled, they are out of date. Only a posted "Queued" or step is still corrected. */
const WORK_TOPICS = '^(team|pull_request|pull_request_closed|pull_request_table|round_[0-9]+|checks_[0-9]+)$';

export interface UnpostedComment extends CommentText {
  readonly taskId: string;
  readonly attempt: number;
  readonly topic: string;
  readonly bodySha256: string;
  readonly giteaCommentId: number | null;
  readonly failures: number;
  /** Gitea's id of the repository, because its name can change. */
  readonly giteaId: number;
  /** The number of the issue or pull request. */
  readonly number: number;
  /** The texts of its attempt and place that can share a comment, newest first. */
  readonly siblings: readonly Section[];
}

type SiblingRow = Parameters<typeof textOf>[0] & {
  readonly milestone: string;
  readonly gitea_comment_id: number | null;
};

/** The comments of an attempt, by topic. */
export async function list(
  db: Connection,
  key: { readonly taskId: string; readonly attempt: number },
): Promise<Map<string, CommentText>> {
  const rows = await db
    .selectFrom('issue_comments')
    .select(['milestone', 'body', 'body_sha256', 'notice'])
    .where(ofAttempt(key))
    .execute();
  return new Map(rows.map((row) => [row.milestone, textOf(row)]));
}

/** The status comments that say that an agent works, of tasks that are at work. */
export async function listSeated(db: Connection, limit: number): Promise<(CommentText & AttemptKey)[]> {
  const rows = await db
    .selectFrom('tasks as task')
    .innerJoin('issue_comments as comment', (join) =>
      join.onRef('comment.task_id', '=', 'task.id').onRef('comment.attempt', '=', 'task.attempt'),
    )
    .select(['comment.task_id', 'comment.attempt', 'comment.body', 'comment.body_sha256', 'comment.notice'])
    .where('task.state', '=', 'working')
    .where('comment.milestone', '=', 'team')
    .where(sql<boolean>`comment.notice ->> 'code' = 'seated'`)
    .limit(limit)
    .execute();
  return rows.map((row) => ({ taskId: row.task_id, attempt: row.attempt, ...textOf(row) }));
}

/** Stores the text that the comment should have. Returns whether it changed. */
export async function want(
  db: Connection,
  comment: CommentText & {
    readonly taskId: string;
    readonly attempt: number;
    readonly topic: string;
    readonly at: Instant;
    /** Gets the comment instead of the task's issue. */
    readonly pullRequest?: number;
    /** A new comment is not posted before this time, unless its text changes. */
    readonly notBefore?: Instant;
  },
): Promise<boolean> {
  const digest = sha256Hex(comment.body);
  const at = new Date(comment.at);
  const notice = JSON.stringify({ ...comment.notice, sha256: digest });
  const written = await db
    .insertInto('issue_comments')
    .values({
      task_id: comment.taskId,
      attempt: comment.attempt,
      milestone: comment.topic,
      body: comment.body,
      body_sha256: digest,
      notice,
      pull_request: comment.pullRequest ?? null,
      retry_at: comment.notBefore === undefined ? null : new Date(comment.notBefore),
      created_at: at,
      updated_at: at,
    })
    .onConflict((conflict) =>
      conflict
        .columns(['task_id', 'attempt', 'milestone'])
        .doUpdateSet({
          body: comment.body,
          body_sha256: digest,
          notice,
          failures: 0,
          last_error: null,
          retry_at: null,
          updated_at: at,
        })
        .where('issue_comments.body_sha256', '<>', digest),
    )
    .returning('task_id')
    .executeTakeFirst();
  return written !== undefined;
}

/** Comments to post or to edit now, oldest first. */
export async function unposted(db: Connection, now: Instant, limit: number): Promise<UnpostedComment[]> {
  const rows = await unpostedQuery(db, now, limit).execute();
  return rows.map((row) => ({
    taskId: row.task_id,
    attempt: row.attempt,
    topic: row.milestone,
    ...textOf(row),
    bodySha256: row.body_sha256,
    giteaCommentId: row.gitea_comment_id === null ? null : Number(row.gitea_comment_id),
    failures: row.failures,
    giteaId: Number(row.gitea_id),
    number: row.pull_request ?? row.number ?? 0,
    siblings: row.siblings.map((each) => ({
      topic: each.milestone,
      ...textOf(each),
      giteaCommentId: each.gitea_comment_id,
    })),
  }));
}

export function unpostedQuery(db: Connection, now: Instant, limit: number) {
  return db
    .selectFrom('issue_comments as comment')
    .innerJoin('tasks as task', 'task.id', 'comment.task_id')
    .innerJoin('repositories as repository', 'repository.id', 'task.repository_id')
    .select([
      'comment.task_id',
      'comment.attempt',
      'comment.milestone',
      'comment.body',
      'comment.body_sha256',
      'comment.notice',
      'comment.gitea_comment_id',
      'comment.failures',
      'comment.pull_request',
    ])
    .select(['repository.gitea_id', 'task.number'])
    .select(
      sql<
        SiblingRow[]
      >`(select coalesce(jsonb_agg(other order by other.created_at desc, other.milestone), '[]') from issue_comments as other
          where other.task_id = comment.task_id and other.attempt = comment.attempt and other.pull_request is not distinct from comment.pull_request
            and (other.milestone ~ ${PROGRESS_TOPICS.source} or other.notice ->> 'code' = 'progress'))`.as(
        'siblings',
      ),
    )
    // The same condition as that of the index.
    .where(sql<boolean>`comment.posted_sha256 is distinct from comment.body_sha256`)
    .where((where) =>
      where.or([
        where('comment.retry_at', 'is', null),
        isRowDue('comment.retry_at', now, reconcileWaitMs('comment.failures')),
      ]),
    )
    .where(
      sql<boolean>`(not (comment.milestone ~ ${WORK_TOPICS} and (task.status = 'cancelled' or comment.attempt < task.attempt))
            or ((comment.notice ->> 'code' in ('unqueued', 'step_ended') or comment.body = ${UNQUEUED_COMMENT}) and comment.gitea_comment_id is not null))`,
    )
    .where('task.number', 'is not', null)
    .where('task.removed_at', 'is', null)
    .orderBy('comment.created_at')
    .orderBy('comment.milestone')
    .limit(limit);
}

export async function posted(
  db: Connection,
  comment: UnpostedComment,
  giteaCommentId: number | null,
): Promise<void> {
  await at(db, comment)
    .set({
      posted_sha256: comment.bodySha256,
      gitea_comment_id: giteaCommentId,
      failures: 0,
      last_error: null,
      retry_at: null,
    })
    .execute();
}

/** A person has deleted a comment, and all its texts are in a new one. */
export async function moved(db: Connection, taskId: string, from: number, to: number): Promise<void> {
  await db
    .updateTable('issue_comments')
    .where('task_id', '=', taskId)
    .where('gitea_comment_id', '=', String(from))
    .set({ gitea_comment_id: to })
    .execute();
}

/** All unposted comments of the same issue wait until `retryAt`. */
export async function failed(
  db: Connection,
  comment: UnpostedComment,
  { reason, retryAt }: { reason: string; retryAt: Instant },
): Promise<void> {
  await db
    .updateTable('issue_comments')
    .where('task_id', '=', comment.taskId)
    .where(sql<boolean>`posted_sha256 is distinct from body_sha256`)
    .set({
      failures: comment.failures + 1,
      last_error: reason,
      retry_at: new Date(retryAt),
    })
    .execute();
}

/** Forgets comments that have not changed since `before`. They stay in Gitea, and their marker finds them again. */
export async function deleteOlder(db: Connection, before: Instant): Promise<void> {
  await db.deleteFrom('issue_comments').where('updated_at', '<', new Date(before)).execute();
}

function at(db: Connection, comment: UnpostedComment) {
  return db.updateTable('issue_comments').where(ofAttempt(comment)).where('milestone', '=', comment.topic);
}

/** A monitor of an earlier release changes the body, and not the notice. */
function textOf({
  body,
  body_sha256: digest,
  notice,
}: {
  body: string;
  body_sha256: string;
  notice: unknown;
}): CommentText {
  const { sha256, ...stored } = (notice ?? {}) as Partial<Notice> & { sha256?: string };
  return { body, notice: sha256 === digest ? stored.code && (stored as Notice) : noticeOf(body) };
}

export const hasUnpostedComments: HasWork = () =>
  sql`exists (select from issue_comments where posted_sha256 is distinct from body_sha256)`;
