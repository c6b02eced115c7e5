import { type Forge, ForgeError, type Issue } from '@whoosh/forge';
import { type Clock, type Instant } from '@whoosh/stdx';
import { isChorusLabel } from '../repositories/domain/labels.ts';
import { type Repository } from '../repositories/domain/repository.ts';

const LOOKS_PER_POLL = 3;
const LOOK_INTERVAL_MS_MIN = 1_000;
/** How many polls after the last change a repository counts as active. */
const ACTIVE_POLLS = 10;

type Watched = Pick<Repository, 'giteaId' | 'webhook' | 'createdAt'>;

/**
 * Without a webhook, a new label waits for the next poll. People often set one just after they have added the repository, written an issue
 * or merged. So for a while, this looks for labels between the polls. It stores nothing, and only starts the next poll earlier.
 */
export class LabelWatch {
  /** Undefined when the polls themselves are frequent enough. */
  readonly intervalMs: number | undefined;
  readonly #forge: Pick<Forge, 'searchIssues'>;
  readonly #clock: Clock;
  readonly #activeMs: number;
  #repositories: ReadonlySet<number> = new Set();
  #labelled: ReadonlySet<string> = new Set();
  #since: Instant = 0;
  #activeAt = Number.NEGATIVE_INFINITY;

  constructor(forge: Pick<Forge, 'searchIssues'>, clock: Clock, pollIntervalMs: number) {
    const intervalMs = Math.ceil(pollIntervalMs / LOOKS_PER_POLL);
    this.intervalMs = intervalMs < LOOK_INTERVAL_MS_MIN ? undefined : intervalMs;
    this.#forge = forge;
    this.#clock = clock;
    this.#activeMs = ACTIVE_POLLS * pollIntervalMs;
  }

  /** @param changes all that the poll has found since then */
  polled(repositories: readonly Watched[], since: Instant, changes: readonly Issue[]): void {
    const watched = repositories.filter(({ webhook }) => webhook !== 'installed');
    this.#repositories = new Set(watched.map(({ giteaId }) => giteaId));
    this.#since = since;
    this.#labelled = this.#findLabelled(changes);
    const hasChange = changes.some(({ repository }) => this.#repositories.has(repository.id));
    if (hasChange || watched.some(({ createdAt }) => this.#isRecent(createdAt)))
      this.#activeAt = this.#clock.now();
  }

  async hasNewLabel(): Promise<boolean> {
    if (!this.#isRecent(this.#activeAt)) return false;
    try {
      // With further pages, Gitea is busy enough.
      for await (const { issues } of this.#forge.searchIssues(this.#since)) {
        const news = this.#findLabelled(issues).difference(this.#labelled);
        this.#labelled = this.#labelled.union(news);
        return news.size > 0;
      }
    } catch (error) {
      if (!(error instanceof ForgeError)) throw error;
      // The poll reports it.
      this.#activeAt = Number.NEGATIVE_INFINITY;
    }
    return false;
  }

  #isRecent(at: Instant): boolean {
    return Math.abs(this.#clock.now() - at) < this.#activeMs;
  }

  #findLabelled(changes: readonly Issue[]): Set<string> {
    return new Set(
      changes
        .filter(({ repository, state }) => state === 'open' && this.#repositories.has(repository.id))
        .filter(({ labels }) => labels.some(isChorusLabel))
        .map(({ repository, number }) => `${repository.id}#${number}`),
    );
  }
}
