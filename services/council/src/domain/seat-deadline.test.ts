import { tasks } from '@whoosh/contracts';
import { describe, expect, test } from 'vitest';
import { seatOf } from './council.ts';
import { type CouncilInput } from './input.ts';
import { wasInterrupted } from './seat-deadline.ts';
import { step } from './step.ts';
import {
  active,
  claimInput,
  councilAfter,
  DEADLINE_AT,
  formed,
  formInput,
  next,
  RESERVED_UNTIL,
  reserveInput,
  transitionsOf,
} from './test-council.ts';

const clock = (at: number, beat: number | null = null) =>
  ({ kind: 'clock', at, by: 'council', beat }) as const satisfies CouncilInput;

test('offers a seat to all agents when its reservation has expired', () => {
  const council = councilAfter(formInput(), reserveInput);
  const outcome = step(council, clock(RESERVED_UNTIL));
  expect(transitionsOf(outcome)).toEqual(['role_offered']);
  const freed = next(council, clock(RESERVED_UNTIL));
  expect(freed.seats.map(({ reservedUntil }) => reservedUntil)).toEqual([null, reserveInput.until, null]);
  expect(transitionsOf(step(freed, clock(RESERVED_UNTIL + 1)))).toEqual([]);
});

test('a late deployment does not reserve a seat that is offered to all agents', () => {
  expect(transitionsOf(step(formed(), reserveInput))).toEqual([]);
});

test('a council fails when a core seat is empty at the deadline, and names the seat and a solution', () => {
  const council = next(formed(['ux-lead']), claimInput('eng-lead', 'eng'));
  const failed = next(council, clock(DEADLINE_AT));
  expect(failed).toMatchObject({ status: 'failed' });
  expect(failed.reason).toBe(
    `no agent claimed product-manager, qa-lead before the deadline. ${tasks.RETRY_HINT}`,
  );
  expect(failed.seats.map(({ status }) => status)).toEqual(['absent', 'released', 'absent', 'absent']);
});

test('an active council continues when an optional seat is empty at the deadline', () => {
  const council = active(['ux-lead']);
  const later = next(council, clock(DEADLINE_AT));
  expect(later.status).toBe('active');
  expect(seatOf(later, 'ux-lead')?.status).toBe('absent');
  expect(step(later, claimInput('ux-lead', 'ux'))).toMatchObject({
    rejected: { code: 'failed_precondition' },
  });
  expect(transitionsOf(step(later, clock(DEADLINE_AT + 1)))).toEqual([]);
});

test.for([
  { name: 'not before its time', at: DEADLINE_AT - 1, beat: 500, over: false },
  { name: 'not before its beat', at: DEADLINE_AT, beat: 139, over: false },
  { name: 'at its beat', at: DEADLINE_AT, beat: 140, over: true },
  { name: 'by time while there is no pulse', at: DEADLINE_AT, beat: null, over: true },
  { name: 'by time when the pulse counts from a new beginning', at: DEADLINE_AT, beat: 7, over: true },
])('the deadline passes $name', ({ at, beat, over }) => {
  const council = councilAfter(formInput([], 140), clock(RESERVED_UNTIL));
  expect(next(council, clock(at, beat)).status).toBe(over ? 'failed' : 'forming');
});

describe('while agents cannot register', () => {
  const reason = 'the gateway does not respond';
  const extend = (at: number) =>
    ({ kind: 'extend_deadline', at, by: 'council', until: at + 120_000, reason }) as const;

  test('the deadline of a forming council moves, and the reason is visible', () => {
    const extended = next(formed(), extend(DEADLINE_AT - 1));
    expect(extended).toMatchObject({ seatDeadlineAt: DEADLINE_AT - 1 + 120_000, reason });
    expect(next(extended, clock(DEADLINE_AT)).status).toBe('forming');
    expect(next(extended, clock(extended.seatDeadlineAt)).status).toBe('failed');
  });

  test('the reason disappears when the council becomes active', () => {
    const extended = next(formed(), extend(DEADLINE_AT - 1));
    const council = ['product-manager', 'eng-lead', 'qa-lead']
      .map((role) => claimInput(role, role))
      .reduce(next, extended);
    expect(council).toMatchObject({ status: 'active', reason: null });
  });

  test('an active council and an earlier deadline change nothing', () => {
    expect(transitionsOf(step(active(), extend(DEADLINE_AT)))).toEqual([]);
    expect(transitionsOf(step(formed(), extend(DEADLINE_AT - 120_000)))).toEqual([]);
  });
});

test.for([
  { name: 'the first check after a start', checkedAt: undefined, expected: true },
  { name: 'a check on time', checkedAt: 99_000, expected: false },
  { name: 'a check that is 10 s late', checkedAt: 89_000, expected: false },
  { name: 'a later check', checkedAt: 88_999, expected: true },
  { name: 'a check after the clock was set back', checkedAt: 200_000, expected: false },
])('$name follows an interruption: $expected', ({ checkedAt, expected }) => {
  expect(wasInterrupted(checkedAt, 100_000, 1_000)).toBe(expected);
});
