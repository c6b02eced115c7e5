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
