import { type DB } from '@whoosh/db';
import { type Clock } from '@whoosh/stdx';
import { type Kysely } from 'kysely';
import { type StatusComment, escape } from './domain/status-comment.ts';
import { type PlacedComment } from './domain/work-comment.ts';
import { GiteaError } from '../gitea/gitea-error.ts';
import { type CommentStore } from './store.ts';
import { type AttemptKey } from '../tasks/work-store.ts';

export interface CommentDeps {
  readonly db: Kysely<DB>;
  readonly comments: CommentStore;
  /** Off by `WHOOSH_GITEA_COMMENTS=false`. */
  readonly commenting: boolean;
  /** Starts the posting of comments at once. */
  readonly postNow: () => void;
  readonly clock: Clock;
}

/** Then people learn why there is no pull request. */
const FAILURES_UNTIL_COMMENT = 3;

/** Comments on the work of an attempt. */
export async function comment(
  { db, comments, commenting, postNow, clock }: CommentDeps,
  { taskId, attempt }: AttemptKey,
  wanted: PlacedComment,
): Promise<void> {
  if (!commenting) return;
  await db
    .transaction()
    .execute((trx) => comments.want(trx, { taskId, attempt, ...wanted, at: clock.now() }));
  postNow();
}

/** Adds the reason to a comment that there is no pull request yet. Gitea refuses it, for example, while the repository is empty. */
export async function commentOnFailure(
  deps: CommentDeps,
  due: AttemptKey & { readonly failures: number },
  error: unknown,
  { topic, body }: StatusComment,
): Promise<void> {
  if (due.failures + 1 !== FAILURES_UNTIL_COMMENT || !(error instanceof GiteaError)) return;
  await comment(deps, due, {
    topic,
    body: `${body}: ${escape(error.message)} WHOOSH tries again.`,
  });
}
