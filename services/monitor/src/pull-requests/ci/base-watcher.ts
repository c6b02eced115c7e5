import { type AdvisoryLock } from '@whoosh/db';
import { ForgeError, isUnavailableAfter } from '@whoosh/forge';
import { type Instant } from '@whoosh/stdx';
import { type Shared } from '../../tasks/shared.ts';
import { baseMoved, listWatchedBases, type WatchedBase } from './seen-commits.ts';

/** Gitea's times have whole seconds, and a pull request can be stored a moment after a push that it has missed. */
const OVERLAP_MS = 5_000;
/** A webhook reports each push at once. Where all bases have one, the poll only finds a lost delivery, so it leaves out this many turns. */
const SKIPPED_WITH_WEBHOOKS = 9;

interface BaseWatcherDeps extends Pick<Shared, 'db' | 'forge' | 'clock' | 'log'> {
  readonly lock: AdvisoryLock;
  readonly reconcileNow: () => void;
}

/**
 * A push to the base changes no pull request, so the poll of issues does not find it. This poll takes one request for all repositories, and
 * none while no pull request is open.
 */
export class BaseWatcher {
  readonly #deps: BaseWatcherDeps;
  /** By Gitea's clock. Undefined: every base may have moved. */
  #since: Instant | undefined;
  #skipped = 0;

  constructor(deps: BaseWatcherDeps) {
    this.#deps = deps;
  }

  async poll(): Promise<void> {
    const { db, forge, log, lock } = this.#deps;
    const bases = (await lock.tryAcquire()) ? await listWatchedBases(db) : [];
    const mayWait = bases.length > 0 && bases.every(({ hasWebhook }) => hasWebhook);
    if (mayWait && this.#skipped++ < SKIPPED_WITH_WEBHOOKS) return;
    this.#skipped = 0;
    const [since, startedAt] = [this.#since, forge.time];
    try {
      const pushed =
        bases.length === 0 || since === undefined ? undefined : await forge.listPushedRepositories(since);
      for (const base of bases) if (pushed?.includes(base.giteaId) ?? true) await this.#read(base);
      this.#since = bases.length === 0 || startedAt === undefined ? undefined : startedAt - OVERLAP_MS;
    } catch (error) {
      if (!(error instanceof ForgeError)) throw error;
      // The poll of issues reports an outage.
      log.debug({ err: error }, 'bases not polled, trying again');
    }
  }

  async moved(base: Pick<WatchedBase, 'repositoryId' | 'branch'>, tip: string): Promise<void> {
    const { db, clock, reconcileNow } = this.#deps;
    if ((await baseMoved(db, base, tip, clock.now())) > 0) reconcileNow();
  }

  /** A repository that cannot be read must not hide the others. The reconciliation of its pull requests reports it. */
  async #read(base: WatchedBase): Promise<void> {
    const { forge } = this.#deps;
    try {
      await this.moved(base, (await forge.repository(base.giteaId).branches.findCommit(base.branch)) ?? '');
    } catch (error) {
      if (!(error instanceof ForgeError) || (await isUnavailableAfter(forge, error))) throw error;
    }
  }
}
