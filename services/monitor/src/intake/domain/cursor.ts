import { type Instant } from '@whoosh/stdx';
import { type Repository } from '../../repositories/domain/repository.ts';

/** Each poll reads this much again: clocks differ, and Gitea's `updated_at` has whole seconds only. */
export const OVERLAP_MS = 10_000;
/** A repository that is this far behind the others is read by itself, so that the search over all repositories stays short. */
const BEHIND_MS = 60_000;

export interface PollPlan {
  /** Read by one search over all repositories. Those without a cursor are being scanned for the first time. */
  readonly together: readonly Repository[];
  readonly since: Instant;
  /** Read one by one, each from its own cursor. */
  readonly behind: readonly { readonly repository: Repository; readonly since: Instant }[];
}

/**
 * From when the next poll reads each repository. A cursor is the time of Gitea's clock up to which all changes were read.
 * @param cursors replace the stored ones, by repository id
 */
export function planPoll(
  repositories: readonly Repository[],
  cursors: ReadonlyMap<string, Instant>,
  now: Instant,
): PollPlan {
  const cursorOf = ({ id, lastIssueSync }: Repository): Instant | undefined =>
    cursors.get(id) ?? lastIssueSync ?? undefined;
  const known = repositories.map(cursorOf).filter((cursor) => cursor !== undefined);
  const newest = known.length === 0 ? now : Math.max(...known);
  const current = known.filter((cursor) => newest - cursor <= BEHIND_MS);
  const isBehind = (repository: Repository) => newest - (cursorOf(repository) ?? newest) > BEHIND_MS;
  return {
    together: repositories.filter((repository) => !isBehind(repository)),
    since: sinceOf(Math.min(newest, ...current)),
    behind: repositories
      .filter(isBehind)
      .map((repository) => ({ repository, since: sinceOf(cursorOf(repository) ?? newest) })),
  };
}

/**
 * The cursor after a poll. When somebody has set Gitea's clock back, later changes have times from before the old cursor. Then the cursor
 * begins anew, and all issues must be read again.
 *
 * @param serverTime of the poll's first response, if Gitea has sent it
 */
export function cursorAfter(
  former: Instant,
  serverTime: Instant | undefined,
): { readonly cursor: Instant; readonly wasClockSetBack: boolean } {
  const wasClockSetBack = serverTime !== undefined && serverTime < former - OVERLAP_MS;
  return { cursor: wasClockSetBack ? serverTime : Math.max(former, serverTime ?? 0), wasClockSetBack };
}

/** Whether an issue was changed before Gitea's clock was set back. The poll returns it until the clock is there again. */
export function isAheadOfClock(updatedAt: Instant, serverTime: Instant): boolean {
  return updatedAt > serverTime + OVERLAP_MS;
}

/** Whole seconds; Gitea includes this time. */
export function sinceOf(cursor: Instant): Instant {
  return Math.floor((cursor - OVERLAP_MS) / 1_000) * 1_000;
}
