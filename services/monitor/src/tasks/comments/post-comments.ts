/**
 * Posts and edits the comments of `issue_comments` on their issues. The row exists first, then the comment in Gitea, then the row gets
 * the comment's id. Each comment contains a marker. If the monitor stops in between, or a response is lost, it finds its own comment by
 * this marker and does not post it twice.
 */
import { type ForgeRepository } from '@whoosh/forge';
import { inTraceOf, storedError } from '@whoosh/outbox';
import { marker } from '../../base/domain/marker.ts';
import { runDue, type RunDueDeps } from '../../base/run-due.ts';
import { type Service } from '../../base/service.ts';
import { isSettled } from '../domain/status-comment.ts';
import * as commentStore from './store.ts';
import { sharedComment } from '../domain/shared-comment.ts';

export interface PostCommentsDeps extends RunDueDeps, Pick<Service, 'db' | 'metrics'> {
  /** The id of this installation. */
  readonly installation: string;
}

/** One round over the comments that are not posted yet. Those of a task keep their order. */
export function postComments(deps: PostCommentsDeps): Promise<void> {
  const { db, forge, metrics } = deps;
  const remotes = new Map<number, ForgeRepository>();
  return runDue<commentStore.UnpostedComment>(deps, {
    failure: 'comment not posted',
    keyOf: ({ taskId }) => taskId,
    due: (now, limit) => commentStore.unposted(db, now, limit),
    async run(comment) {
      const task = { db, service: 'monitor', entityId: comment.taskId } as const;
      const remote = remotes.getOrInsertComputed(comment.giteaId, (giteaId) => forge.repository(giteaId));
      const id = await inTraceOf(task, 'post comment', () => post(deps, remote, comment));
      await commentStore.posted(db, comment, id);
      if (id !== null)
        metrics.comments.inc({ result: comment.giteaCommentId === null ? 'posted' : 'edited' });
    },
    async failed(comment, error, retryAt) {
      metrics.comments.inc({ result: 'refused' });
      await commentStore.failed(db, comment, {
        reason: storedError(error),
        retryAt: retryAt(comment.failures),
      });
    },
  });
}

/** Returns the comment's id in Gitea. Null when it was settled before it was posted. */
async function post(
  { db, forge, installation }: PostCommentsDeps,
  { issues }: ForgeRepository,
  comment: commentStore.UnpostedComment,
): Promise<number | null> {
  const { number, attempt } = comment;
  const { id, sections } = sharedComment(comment, comment.siblings);
  const marks = sections.map(({ topic }) => marker(installation, attempt, topic));
  const body = sections.map((section, index) => `${section.body}\n\n${marks[index]}`).join('\n\n');
  if (id !== null && (await issues.updateComment(id, body))) return id;
  // Everybody can write the marker, so the author must match too.
  const own = await forge.getOwnUser();
  // Reading the issue also confirms the name of its repository, so it costs no further request.
  const isFirst = id === null && (await issues.find(number))?.commentCount === 0;
  const known = (isFirst ? [] : await issues.listComments(number)).find(
    ({ body: text, author }) =>
      own !== undefined && author?.id === own.id && marks.some((mark) => text.includes(mark)),
  );
  if (known === undefined && isSettled(comment)) return null;
  if (known !== undefined && known.body !== body) await issues.updateComment(known.id, body);
  const present = known?.id ?? (await issues.createComment(number, body));
  if (id !== null) await commentStore.moved(db, comment.taskId, id, present);
  return present;
}
