import { type Instant } from '@whoosh/stdx';

/** Gitea looks for conflicts after each push and merge. Only a longer result is a conflict. */
export const CONFLICT_AFTER_MS = 30_000;
const COMMITS_MAX = 10_000;

export type MergeState = 'clean' | 'checking' | 'conflict';

/** Tells conflicts from Gitea's search for them: both look like "not mergeable". After a restart, the time begins again. */
export class Conflicts {
  /** Since when a commit cannot be merged, by its hash. */
  readonly #since = new Map<string, Instant>();

  /** @param isMergeable null when Gitea does not tell, as for a draft */
  observe(head: string, isMergeable: boolean | null, now: Instant): MergeState {
    if (isMergeable !== false) {
      this.#since.delete(head);
      return 'clean';
    }
    const since = this.#since.get(head);
    if (since !== undefined) return now - since < CONFLICT_AFTER_MS ? 'checking' : 'conflict';
    if (this.#since.size >= COMMITS_MAX) this.#since.clear();
    this.#since.set(head, now);
    return 'checking';
  }
}
