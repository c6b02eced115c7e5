import { type CheckList } from '@whoosh/forge';
import { BoundedMap, BoundedSet, canonicalJson, type Instant } from '@whoosh/stdx';
import { type Shared } from '../../tasks/shared.ts';
import { type DueAttempt } from '../../tasks/work-store.ts';
import { type CiState } from '../domain/pull-request-state.ts';
import { type CiLimits, lateCheckWaitMs } from './domain/judge-ci.ts';

const WATCHED_MAX = 10_000;
/** Where webhooks report the checks, a reading only makes up for a lost delivery. */
const BESIDE_WEBHOOKS_MS = 60_000;

interface Watched {
  readonly commit: string;
  readonly list: CheckList;
  /** When the monitor first saw the commit. */
  readonly seenAt: Instant;
  readonly readAt: Instant;
  /** When the pull request is reconciled for another reason. */
  readonly otherAt: Instant;
  /** The stored time of the next look. A hint replaces it, and then everything is read. */
  readonly dueAt: Instant;
}

/**
 * After CI has ended on a new head, or has not begun, a further check can still report without a webhook. A look for it reads only the
 * checks, and the pull request is reconciled when they have changed. After a restart, the first look is a whole reconciliation.
 */
export class LateChecks {
  readonly #deps: Pick<Shared, 'forge' | 'clock'> & { readonly ciLimits: CiLimits };
  readonly #watched = new BoundedMap<string, Watched>(WATCHED_MAX);
  readonly #withWebhooks = new BoundedSet<string>(WATCHED_MAX);

  constructor(deps: Pick<Shared, 'forge' | 'clock'> & { readonly ciLimits: CiLimits }) {
    this.#deps = deps;
  }

  /** Call it when nothing but a late check is a reason for the reconciliation at `checksAt`. */
  watch(
    due: DueAttempt,
    commit: string,
    ended: NonNullable<CiState['ended']>,
    { checksAt: dueAt, otherAt }: Record<'checksAt' | 'otherAt', Instant>,
  ): void {
    const now = this.#deps.clock.now();
    this.#watched.set(keyOf(due), {
      commit,
      list: ended.list,
      seenAt: now - ended.ageMs,
      readAt: now,
      otherAt,
      dueAt,
    });
  }

  /** Not every server has webhooks for statuses. Call it when one has arrived for this commit. */
  expectWebhooks(giteaId: number, commit: string): void {
    this.#withWebhooks.add(`${giteaId} ${commit}`);
  }

  /** Returns when to look again. Undefined when the pull request must be reconciled now. */
  async look(due: DueAttempt): Promise<Instant | undefined> {
    const { forge, clock, ciLimits } = this.#deps;
    const watched = this.#watched.get(keyOf(due));
    this.#watched.delete(keyOf(due));
    if (watched?.dueAt !== due.dueAt || !due.isCurrent) return undefined;
    const now = clock.now();
    const waitMs = lateCheckWaitMs(now - watched.seenAt, ciLimits);
    // A time before the planned one means that the clock was set back.
    if (waitMs === undefined || now >= watched.otherAt || now < watched.dueAt) return undefined;
    const readAt = watched.readAt + BESIDE_WEBHOOKS_MS;
    if (now < readAt && this.#withWebhooks.has(`${due.giteaId} ${watched.commit}`))
      return this.#plan(due, watched, Math.min(readAt, watched.seenAt + ciLimits.startMs));
    const list = await forge.repository(due.giteaId).ci.listChecks(watched.commit);
    if (canonicalJson(list) !== canonicalJson(watched.list)) return undefined;
    return this.#plan(due, { ...watched, readAt: now }, now + waitMs);
  }

  #plan(due: DueAttempt, watched: Watched, at: Instant): Instant {
    const dueAt = Math.min(Math.ceil(at), watched.otherAt);
    this.#watched.set(keyOf(due), { ...watched, dueAt });
    return dueAt;
  }
}

function keyOf({ taskId, attempt }: DueAttempt): string {
  return `${taskId} ${attempt}`;
}
