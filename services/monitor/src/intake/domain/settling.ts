import { type Issue, type Timeline, type TimelineEvent } from '@whoosh/forge';
import { type Instant } from '@whoosh/stdx';
import { type Repository } from '../../repositories/domain/repository.ts';
import { isAheadOfClock } from './cursor.ts';

/** Gitea's `updated_at` has whole seconds, so a later change in the same second looks the same. */
export const SETTLED_MS = 2_000;

/** Whether each further change of an issue gets another time than this one. */
export function isSettled(updatedAt: Instant, serverTime: Instant | undefined): boolean {
  return (
    serverTime !== undefined &&
    (serverTime - updatedAt >= SETTLED_MS || isAheadOfClock(updatedAt, serverTime))
  );
}

/**
 * Whether an issue was read after all that its timeline shows. A label that the issue has, and that was set only once, proves that of itself.
 *
 * @param readAt by Gitea's clock
 */
export function isReadAfter(
  { labels }: Pick<Issue, 'labels'>,
  readAt: Instant,
  { events, activity }: Pick<Timeline, 'events' | 'activity'>,
): boolean {
  const isShown = (event: TimelineEvent): boolean =>
    event.type === 'label_set' &&
    labels.includes(event.label) &&
    !events.some((other) => other !== event && other.type !== 'reopened' && other.label === event.label);
  return [...events.filter((event) => !isShown(event)), ...activity].every(
    (each) => readAt - ('updatedAt' in each ? each.updatedAt : each.at) >= SETTLED_MS,
  );
}

/**
 * Whether the poll leaves a change to its webhook for now. A later poll finds it again when it has settled, and then one reading covers a
 * whole burst of changes. So a lost webhook causes only a delay.
 */
export function awaitsWebhook(
  { webhook }: Pick<Repository, 'webhook'>,
  updatedAt: Instant | null,
  serverTime: Instant | undefined,
): boolean {
  if (webhook !== 'installed' || updatedAt === null || serverTime === undefined) return false;
  return !isSettled(updatedAt, serverTime);
}

/** Well below the overlap of the polls, so a later one still finds the issue. */
export const OWN_WRITES_MS = 6_000;

/**
 * Whether the poll leaves an issue for later, because its newest change looks like a write of the monitor. More of them tend to follow, and
 * one reading covers them all. A person's change in the same second has a webhook of its own.
 *
 * @param ownWriteAgeMs since a webhook has reported the last such write
 */
export function awaitsOwnWrites(
  updatedAt: Instant | null,
  serverTime: Instant | undefined,
  ownWriteAgeMs: number,
): boolean {
  if (updatedAt === null || serverTime === undefined) return false;
  const ageMs = serverTime - updatedAt;
  return ageMs >= 0 && ageMs < OWN_WRITES_MS && ownWriteAgeMs < ageMs + SETTLED_MS;
}

/** Whether a pull request that could wait is read now, because the reconciliation for its issue reads it anyway. */
export function followsIssue(
  { pullRequest, updatedAt }: Pick<Issue, 'pullRequest' | 'updatedAt'>,
  dueIssues: ReadonlySet<number>,
  serverTime: Instant | undefined,
): boolean {
  const closesOne = pullRequest?.closes.some((number) => dueIssues.has(number)) === true;
  return closesOne && updatedAt !== null && isSettled(updatedAt, serverTime);
}
