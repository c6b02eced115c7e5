/**
 * Posts and edits the comments of `issue_comments` on their issues. The row exists first, then the comment in Gitea, then the row gets
 * the comment's id. Each comment contains a marker. If the monitor stops in between, or a response is lost, it finds its own comment by
 * this marker and does not post it twice.
 */
import { type DB, type AdvisoryLock } from '@whoosh/db';
import { type Forge, type ForgeRepository, isUnavailableAfter } from '@whoosh/forge';
import { inTraceOf, storedError } from '@whoosh/outbox';
import { backoffCeilingMs, type Clock } from '@whoosh/stdx';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { type Kysely } from 'kysely';
import { marker } from '../../base/domain/marker.ts';
import { RETRY_DELAY } from '../../base/domain/planned-time.ts';
import { type MonitorMetrics } from '../../base/metrics.ts';
import { isSettled } from '../domain/status-comment.ts';
import { type CommentStore, type UnpostedComment } from './store.ts';

export interface PostCommentsDeps {
  readonly db: Kysely<DB>;
  readonly lock: AdvisoryLock;
  readonly forge: Forge;
  readonly comments: CommentStore;
  readonly clock: Clock;
  readonly metrics: MonitorMetrics;
  readonly log: Log;
  /** The id of this installation. */
  readonly installation: string;
}

const COMMENTS_PER_ROUND = 20;

/** One round over the comments that are not posted yet. Returns how many were posted or edited. */
export async function postComments(deps: PostCommentsDeps): Promise<number> {
  const { db, lock, forge, comments, clock, metrics, log } = deps;
  if (!(await lock.tryAcquire())) return 0;
  let posted = 0;
  const failedTasks = new Set<string>();
  const remotes = new Map<number, ForgeRepository>();
  for (const comment of await comments.unposted(db, clock.now(), COMMENTS_PER_ROUND)) {
    if (failedTasks.has(comment.taskId)) continue;
    if (!(await lock.tryAcquire())) return posted;
    try {
      const task = { db, service: 'monitor', entityId: comment.taskId } as const;
      const remote = remotes.getOrInsertComputed(comment.giteaId, (giteaId) => forge.repository(giteaId));
      const id = await inTraceOf(task, 'post comment', () => post(deps, remote, comment));
      await comments.posted(db, comment, id);
      if (id === null) continue;
      metrics.comments.inc({ result: comment.giteaCommentId === null ? 'posted' : 'edited' });
      posted += 1;
    } catch (error) {
      if (await isUnavailableAfter(forge, error)) {
        log.warn({ err: error }, 'dependency unavailable, all comments wait');
        return posted;
      }
      failedTasks.add(comment.taskId);
      metrics.comments.inc({ result: 'refused' });
      const retryAt = clock.now() + backoffCeilingMs(RETRY_DELAY, comment.failures + 1);
      const { taskId: task, topic } = comment;
      log.warn({ task, topic, err: error }, 'comment not posted, trying again later');
      await comments.failed(db, comment, { reason: storedError(error), retryAt });
    }
  }
  return posted;
}

/** Returns the comment's id in Gitea. Null when it was settled before it was posted. */
async function post(
  { forge, installation }: PostCommentsDeps,
  { issues }: ForgeRepository,
  comment: UnpostedComment,
): Promise<number | null> {
  const { number, giteaCommentId } = comment;
  const mark = marker(installation, comment.attempt, comment.topic);
  const body = `${comment.body}\n\n${mark}`;
  if (giteaCommentId !== null && (await issues.updateComment(giteaCommentId, body))) return giteaCommentId;
  // Everybody can write the marker, so the author must match too.
  const own = await forge.getOwnUser();
  const known = (await issues.listComments(number)).find(
    ({ body: text, author }) => own !== undefined && author?.id === own.id && text.includes(mark),
  );
  if (known === undefined) return isSettled(body) ? null : issues.createComment(number, body);
  if (known.body !== body) await issues.updateComment(known.id, body);
  return known.id;
}
