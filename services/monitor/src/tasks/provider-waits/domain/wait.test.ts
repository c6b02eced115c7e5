import { tasks } from '@whoosh/contracts';
import { expect, test } from 'vitest';
import { type Task } from '../../domain/task.ts';
import { cleanReason, hasExpired, isWorkedOn, summarize, type Wait } from './wait.ts';

const wait = (role: string, since: number, until: number | null): Wait => ({
  seatId: role,
  generation: 1,
  taskId: 't',
  attempt: 1,
  round: 0,
  role,
  reason: `reason of ${role}`,
  since,
  until,
  reportedAt: 0,
});

test('several waits begin with the first one, and have the reason of the one that ends last', () => {
  expect(summarize([wait('c', 1_000, null), wait('b', 2_000, 9_000), wait('a', 3_000, 5_000)])).toEqual({
    reason: 'reason of b',
    since: '1970-01-01T00:00:01.000Z',
    until: '1970-01-01T00:00:09.000Z',
    roles: ['a', 'b', 'c'],
  });
  expect(summarize([wait('a', 2, null), wait('b', 1, null)])?.reason).toBe('reason of b');
});

test.each([
  ['a\r\n\u001b[2J\u202eb\0', 'a [2J b'],
  [' \n', 'The agent gave no reason.'],
  ['🙂'.repeat(500), '🙂'.repeat(500)],
  ['🙂'.repeat(501), `${'🙂'.repeat(499)}…`],
])('reason %# becomes one printable line within the limit', (reason, cleaned) => {
  expect(cleanReason(reason)).toBe(cleaned);
});

test('a report expires after its limit, also when the clock was set back', () => {
  const limit = tasks.WAIT_EXPIRES_AFTER_MS;
  expect([limit - 1, limit, -limit].map((now) => hasExpired(wait('a', 0, null), now))).toEqual([
    false,
    true,
    true,
  ]);
});

test('a further council works on a brief that is completed and whose plan is merged', () => {
  const work = { pullRequest: { state: 'merged' } };
  const planned = { status: 'completed', issueState: 'open', councilId: 'first', work } as Task;
  const amended = { ...planned, planRequest: { plan_number: 2, kind: 'amendment' } } as const;
  expect(isWorkedOn(amended, { owner_id: 'second' })).toBe(true);
  expect(isWorkedOn(amended, { owner_id: 'first' })).toBe(false);
  expect(isWorkedOn(planned, { owner_id: 'second' })).toBe(false);
  expect(isWorkedOn({ ...amended, issueState: 'closed' }, { owner_id: 'second' })).toBe(false);
});
