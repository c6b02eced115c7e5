import { type Backoff, type Instant, isDue } from '@whoosh/stdx';
import { type Repository } from '../../repositories/domain/repository.ts';

export type ScanOperation = 'initial_scan' | 'sweep' | 'manual';

/** Of a repository that cannot be read. */
export const SCAN_RETRY: Backoff = { baseMs: 5_000, maxMs: 300_000 };

interface ScheduleOptions {
  readonly now: Instant;
  readonly sweepIntervalMs: number;
  /** When the monitor started or Gitea began to work again. Older failures do not wait for the end of their back-off. */
  readonly recoveredAt: Instant;
}

/** Why all issues of a repository must be read now; undefined when they need not. */
export function dueScan(
  { syncStatus, scan, retryAt, updatedAt, lastSweepAt }: Repository,
  { now, sweepIntervalMs, recoveredAt }: ScheduleOptions,
): ScanOperation | undefined {
  if (syncStatus === 'disabled') return undefined;
  if (syncStatus === 'pending') return 'initial_scan';
  if (scan.requestedAt !== null) return 'manual';
  if (syncStatus === 'error')
    return updatedAt < recoveredAt || isDue(retryAt ?? 0, now, SCAN_RETRY.maxMs) ? 'initial_scan' : undefined;
  return isDue((lastSweepAt ?? 0) + sweepIntervalMs, now, sweepIntervalMs) ? 'sweep' : undefined;
}
