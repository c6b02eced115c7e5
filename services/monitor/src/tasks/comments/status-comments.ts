import { type UnitOfWork } from '@whoosh/outbox/entities';
import { ForgeError } from '@whoosh/forge';
import { Blocked, isLasting } from '../../base/domain/blocked.ts';
import { escape } from '../../base/domain/markdown.ts';
import { type Service } from '../../base/service.ts';
import { type StatusComment, type PlacedComment, type CommentText } from '../domain/status-comment.ts';
import { type AttemptKey } from '../domain/work.ts';
import * as commentStore from './store.ts';

/** Most agents start within this time. Then one request posts the later text, and none edits it. */
const PASSING_WAIT_MS = 1_000;

interface Options extends Pick<Service, 'db' | 'clock'> {
  /** Off by `WHOOSH_GITEA_COMMENTS=false`. */
  readonly isEnabled: boolean;
  readonly postNow: () => void;
}

/** Stores the comments that other subjects want on issues and pull requests. The job `postComments` posts them. */
export class StatusComments {
  readonly #options: Options;

  constructor(options: Options) {
    this.#options = options;
  }

  get isEnabled(): boolean {
    return this.#options.isEnabled;
  }

  /** Stores the comment in the transaction of the change that it reports. */
  async ensureIn(
    unit: UnitOfWork,
    { taskId, attempt }: AttemptKey,
    comment: PlacedComment | undefined,
  ): Promise<void> {
    const { clock, isEnabled, postNow } = this.#options;
    if (!isEnabled || comment === undefined) return;
    const at = clock.now();
    const wait = comment.isPassing && { notBefore: at + PASSING_WAIT_MS };
    if (!(await commentStore.want(unit.trx, { taskId, attempt, ...comment, ...wait, at }))) return;
    unit.afterCommit(postNow);
    // A timer can fire a millisecond early.
    if (wait) unit.afterCommit(() => void setTimeout(postNow, PASSING_WAIT_MS + 2).unref());
  }

  /** The stored comments of an attempt, by topic. */
  listIn(unit: UnitOfWork, key: AttemptKey): Promise<ReadonlyMap<string, CommentText>> {
    return commentStore.list(unit.trx, key);
  }

  async ensure({ taskId, attempt }: AttemptKey, comment: PlacedComment): Promise<void> {
    const { db, clock, isEnabled, postNow } = this.#options;
    if (!isEnabled) return;
    await commentStore.want(db, { taskId, attempt, ...comment, at: clock.now() });
    postNow();
  }
}

/** Adds the reason to a comment that there is no pull request yet. */
export async function commentOnFailure(
  { comments }: { readonly comments: StatusComments },
  due: AttemptKey & { readonly failures: number },
  error: unknown,
  { topic, body }: StatusComment,
): Promise<void> {
  if (!isLasting(error, due)) return;
  const notice = { code: 'need' } as const;
  if (error instanceof Blocked)
    await comments.ensure(due, { topic, notice, body: `${body}: ${error.message}` });
  else if (error instanceof ForgeError)
    await comments.ensure(due, {
      topic,
      notice,
      body: `${body}: ${escape(error.message)} WHOOSH tries again.`,
    });
}
