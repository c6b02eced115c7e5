import { expect, test } from 'vitest';
import { type DueAttempt } from '../../tasks/work-store.ts';
import { LateChecks } from './late-checks.ts';

const NO_CHECKS = { checks: [], isComplete: true };

/** The seconds at which the checks of the commit `ab` in repository 1 are read, and the second of the next whole reconciliation. */
async function follow(delivered: [number, string], startMs: number) {
  let now = 0;
  const readings: number[] = [];
  const listChecks = async () => {
    readings.push(now / 1_000);
    return NO_CHECKS;
  };
  const deps = {
    forge: { repository: () => ({ ci: { listChecks } }) },
    clock: { now: () => now },
    ciLimits: { startMs },
  };
  const late = new LateChecks(deps as never);
  const due = { taskId: 'a', attempt: 1, giteaId: 1, isCurrent: true } as DueAttempt;
  late.watch(due, 'ab', { list: NO_CHECKS, ageMs: 0 }, { checksAt: 10_000, otherAt: 600_000 });
  late.expectWebhooks(...delivered);
  for (
    let dueAt: number | undefined = 10_000;
    dueAt !== undefined;
    dueAt = await late.look({ ...due, dueAt })
  )
    now = dueAt;
  return { readings, reconciled: now / 1_000 };
}

test('where a webhook has reported a status of the commit, its checks are read once a minute', async () => {
  expect(await follow([1, 'ab'], 150_000)).toEqual({ readings: [60, 120], reconciled: 150 });
});

test.each<[number, string]>([
  [1, 'cd'],
  [2, 'ab'],
])('a webhook for repository %i and commit %s saves no reading', async (...delivered) => {
  expect(await follow(delivered, 40_000)).toEqual({ readings: [10, 20, 30], reconciled: 40 });
});
