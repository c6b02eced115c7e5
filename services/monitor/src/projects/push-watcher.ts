import { ForgeError } from '@whoosh/forge';
import { type Instant } from '@whoosh/stdx';
import { type Shared } from '../tasks/shared.ts';
import { listBuildingRepositories } from './store.ts';

/** A push causes a reconciliation in each poll for some seconds, so this poll is not faster than that of issues by default. */
export const PUSH_POLL_MS_MIN = 3_000;
/** Gitea's times have whole seconds, and it stores them after the push. */
const OVERLAP_MS = 5_000;
/** When Gitea cannot list the pushes, all briefs are reconciled this often. */
const UNLISTED_INTERVAL_MS = 20_000;

interface Deps extends Pick<Shared, 'db' | 'forge' | 'log'> {
  readonly pushed: (repositoryId: string) => Promise<void>;
}

/** Finds pushes without a webhook. This takes one request for all repositories, and none while no plan is merged and unfinished. */
export class PushWatcher {
  readonly #deps: Deps;
  /** By Gitea's clock. */
  #since: Instant | undefined;

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  async poll(): Promise<void> {
    const { db, forge, log, pushed } = this.#deps;
    const repositories = await listBuildingRepositories(db);
    const [since, startedAt] = [this.#since, forge.time];
    if (repositories.length === 0 || startedAt === undefined) {
      this.#since = undefined;
      return;
    }
    try {
      const listed = since === undefined ? undefined : await forge.listPushedRepositories(since - OVERLAP_MS);
      if (listed === undefined && since !== undefined && Math.abs(startedAt - since) < UNLISTED_INTERVAL_MS)
        return;
      for (const { id, giteaId } of repositories) if (listed?.includes(giteaId) ?? true) await pushed(id);
      this.#since = startedAt;
    } catch (error) {
      if (!(error instanceof ForgeError)) throw error;
      // The poll of issues reports an outage.
      log.debug({ err: error }, 'pushes not polled, trying again');
    }
  }
}
