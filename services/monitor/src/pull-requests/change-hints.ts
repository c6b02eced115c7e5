import { type DB } from '@whoosh/db';
import { traceOf } from '@whoosh/outbox';
import { type Clock, type Instant } from '@whoosh/stdx';
import { linkToTrace } from '@whoosh/telemetry';
import { type Kysely } from 'kysely';
import { releasedIssues } from '../intake/triggers/domain/closing-pull-request.ts';
import { isAheadOfClock } from '../intake/domain/cursor.ts';
import { type Repository } from '../repositories/domain/repository.ts';
import { type IssueDocument } from '../gitea/documents.ts';
import { type KickoffStore } from '../kickoffs/store.ts';
import { type TriggerCheckStore } from '../intake/triggers/trigger-check-store.ts';
import { type WorkStore } from '../tasks/work-store.ts';

/** Gitea's `updated_at` has whole seconds, so a later change in the same second looks the same. */
const SETTLED_MS = 2_000;
const SETTLED_MAX = 10_000;

export interface ChangeHintsDeps {
  readonly db: Kysely<DB>;
  readonly work: WorkStore;
  readonly kickoffs: KickoffStore;
  readonly triggerChecks: TriggerCheckStore;
  readonly clock: Clock;
  /** Starts the reconciliation of pull requests at once. */
  readonly reconcileNow: () => void;
  /** The same for the pull requests of councils and the steps of their plans. */
  readonly reconcileKickoffsNow: () => void;
}

/**
 * Tells which attempts to reconcile with their pull requests, because a webhook or the poll has seen a change. The poll reads each change
 * several times, and only the first readings count.
 */
export class ChangeHints {
  readonly #deps: ChangeHintsDeps;
  readonly #settled = new Map<string, string>();

  constructor(deps: ChangeHintsDeps) {
    this.#deps = deps;
  }

  async polled(
    repository: Repository,
    changes: readonly IssueDocument[],
    serverTime: Instant | undefined,
  ): Promise<void> {
    const { db, triggerChecks, clock } = this.#deps;
    const news = changes.filter((change) => this.#isNews(repository, change, serverTime));
    await this.changed(
      repository,
      news.map(({ number }) => number),
    );
    const error = 'its other pull request was closed, reading it again';
    const released = releasedIssues(news).map((number) => ({ number, error }));
    await triggerChecks.add(db, repository.id, released, clock.now());
  }

  async changed({ id }: Pick<Repository, 'id'>, numbers: readonly number[]): Promise<void> {
    const { db, work, kickoffs, clock, reconcileNow, reconcileKickoffsNow } = this.#deps;
    const tasks = await work.changed(db, id, numbers, clock.now());
    if (tasks.length > 0) reconcileNow();
    if ((await kickoffs.changed(db, id, numbers, clock.now())) > 0) reconcileKickoffsNow();
    // From the task's trace, people find the webhook of its merge.
    for (const entityId of tasks)
      linkToTrace(await traceOf({ db, service: 'monitor', entityId }), 'change in Gitea');
  }

  /**
   * A scan reads only issues, and the poll goes on from its start. So changes of comments and pull requests from before may have given no
   * hint, for example while the repository was disabled.
   */
  async scanned({ id }: Pick<Repository, 'id'>): Promise<void> {
    const { db, work, kickoffs, clock, reconcileNow, reconcileKickoffsNow } = this.#deps;
    if ((await work.reconcileWaiting(db, id, clock.now())) > 0) reconcileNow();
    if ((await kickoffs.reconcileWaiting(db, id, clock.now())) > 0) reconcileKickoffsNow();
  }

  /** CI has reported about a commit. */
  async checked({ id }: Pick<Repository, 'id'>, sha: string): Promise<void> {
    const { db, work, clock, reconcileNow } = this.#deps;
    if ((await work.commitChecked(db, id, sha, clock.now())) > 0) reconcileNow();
  }

  #isNews(
    { id }: Repository,
    { number, updated_at: at }: IssueDocument,
    serverTime: Instant | undefined,
  ): boolean {
    const key = `${id}#${number}`;
    if (this.#settled.get(key) === at) return false;
    const updatedAt = Date.parse(at);
    const isSettled =
      serverTime !== undefined &&
      (serverTime - updatedAt >= SETTLED_MS || isAheadOfClock(updatedAt, serverTime));
    if (isSettled) {
      if (this.#settled.size >= SETTLED_MAX) this.#settled.clear();
      this.#settled.set(key, at);
    }
    return true;
  }
}
