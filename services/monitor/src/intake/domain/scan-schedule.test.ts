import { expect, test } from 'vitest';
import { NO_SCAN, type Repository } from '../../repositories/domain/repository.ts';
import { dueScan, sweepPauseMs } from './scan-schedule.ts';

const NOW = 1_000_000;
const SCHEDULE = { now: NOW, sweepIntervalMs: 60_000, recoveredAt: 500_000 };
const repository = (patch: Partial<Repository>): Repository =>
  ({
    syncStatus: 'active',
    scan: NO_SCAN,
    retryAt: null,
    updatedAt: NOW,
    lastSweepAt: NOW,
    ...patch,
  }) as Repository;

test.each([
  { name: 'a new repository', patch: { syncStatus: 'pending' }, due: 'initial_scan' },
  { name: 'a requested scan', patch: { scan: { ...NO_SCAN, requestedAt: NOW } }, due: 'manual' },
  { name: 'a sweep after its interval', patch: { lastSweepAt: NOW - 60_000 }, due: 'sweep' },
  { name: 'no sweep before its interval', patch: { lastSweepAt: NOW - 59_999 }, due: undefined },
  { name: 'a sweep when the clock was set back', patch: { lastSweepAt: NOW + 3_600_000 }, due: 'sweep' },
  {
    name: 'an error when the clock was set back',
    patch: { syncStatus: 'error', retryAt: NOW + 3_600_000 },
    due: 'initial_scan',
  },
  { name: 'an error after its back-off', patch: { syncStatus: 'error', retryAt: NOW }, due: 'initial_scan' },
  {
    name: 'no error before its back-off ends',
    patch: { syncStatus: 'error', retryAt: NOW + 1 },
    due: undefined,
  },
  {
    name: 'an error from before the restart, or before Gitea worked again',
    patch: { syncStatus: 'error', retryAt: NOW + 300_000, updatedAt: 499_999 },
    due: 'initial_scan',
  },
  { name: 'never a disabled one', patch: { syncStatus: 'disabled', lastSweepAt: 0 }, due: undefined },
] as const)('scans $name', ({ patch, due }) => {
  expect(dueScan(repository(patch), SCHEDULE)).toBe(due);
});

test.each([
  { issuesRead: 0, pauseMs: 6_000 },
  { issuesRead: 1_500, pauseMs: 36_000 },
  { issuesRead: 1_000_000, pauseMs: 3_600_000 },
])('after the sweep of $issuesRead issues, the next one waits $pauseMs ms', ({ issuesRead, pauseMs }) => {
  expect(sweepPauseMs({ scan: { ...NO_SCAN, issuesRead } }, 3_600_000)).toBeCloseTo(pauseMs);
});
