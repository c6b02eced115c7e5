import { type Check } from '@whoosh/forge';
import { PLAIN } from '@whoosh/pull-request-text';
import { expect, test } from 'vitest';
import { ciWaitLines } from '../../domain/ci-wait-text.ts';
import { headRows } from '../../domain/verdicts.ts';
import {
  type CiFacts,
  findOnBase,
  FIRST_REPORT_MS,
  judgeCi,
  OTHER_CHECKS_MS,
  PICK_UP_MS,
} from './judge-ci.ts';

const LIMITS = { startMs: 900_000, runMs: 10_800_000 };
const NOTHING = { events: [], names: [], failed: [], isAny: false };
const REQUIRED = { patterns: ['ci/*'], mayNeedCi: true };

/** It has reported at the time of the push. */
function check(name: string, state: Check['state'], fields: Partial<Check> = {}): Check {
  return { id: 1, name, job: name, event: null, state, description: '', url: '', updatedAt: 0, ...fields };
}

function judge(checks: readonly Check[], { ageMs = 0, ...facts }: Partial<CiFacts> = {}) {
  const required = { patterns: [], mayNeedCi: false };
  const plain = { isComplete: true, expected: NOTHING, required, waiting: [], onBase: new Map() };
  return judgeCi({ ...plain, checks, ageMs, forgeTime: ageMs, ...facts }, LIMITS);
}

test('a repository without CI does not wait, and is read often as long as CI can still start', () => {
  expect(judge([])).toMatchObject({ state: 'none' });
  const intervals = [0, 80_000, LIMITS.startMs - 1, LIMITS.startMs].map(
    (ageMs) => judge([], { ageMs }).recheckMs,
  );
  expect(intervals).toEqual([10_000, 20_000, 60_000, undefined]);
});

test('a skipped job is not named as passed, and alone does not stand in for checks', () => {
  const verdict = (...all: Check[]) =>
    headRows({ checks: [], hasChecks: false, ci: judge(all) }, PLAIN).checks;
  expect(verdict(check('test', 'skipped')).state).toBe('pending');
  expect(verdict(check('test', 'skipped'), check('lint', 'passed')).lines).toContain('Passed in CI: lint');
});

test('CI is said to run only while a check does', () => {
  const lines = (checks: Check[], facts: Partial<CiFacts>) =>
    ciWaitLines(judge(checks, facts), PLAIN).join('. ');
  const [a, b] = [check('a', 'pending'), check('b', 'pending')];
  expect(lines([a], { waiting: ['a'] })).toMatch(/^Waits for a runner: a\. .*register one.*turn off Actions/);
  expect(lines([a, b], { waiting: ['a'] })).toMatch(/^CI is running\. Waits for a runner: a\./);
  expect(lines([a], {})).toBe('CI is running');
  expect(lines([], { expected: { ...NOTHING, events: ['push'] } })).toBe('Waits for a report of CI');
});

test.each<{ name: string; checks: Check[]; facts: Partial<CiFacts>; named: object }>([
  {
    name: 'only the head before has a report',
    checks: [],
    facts: { expected: { ...NOTHING, names: ['a'] } },
    named: { notStarted: ['a'] },
  },
  {
    name: 'a check that has failed before is silent',
    checks: [check('a', 'passed')],
    facts: { expected: { ...NOTHING, names: ['a', 'b', 'c'], failed: ['b'] } },
    named: { notStarted: ['b'] },
  },
  {
    name: 'any check is required, and the base has CI',
    checks: [],
    facts: { expected: { ...NOTHING, isAny: true }, required: { patterns: [], mayNeedCi: true } },
    named: { missing: ['*'] },
  },
])('when $name, the head waits until the limit, and then says why', ({ checks, facts, named }) => {
  const at = (ageMs: number) => judge(checks, { ...facts, ageMs });
  expect(at(LIMITS.startMs - 1)).toMatchObject({
    state: 'pending',
    notStarted: [],
    missing: [],
    recheckMs: 60_000,
  });
  expect(at(LIMITS.startMs)).toMatchObject({ state: 'pending', ...named });
});

test('CI of the base may still report on a head, until the limit', () => {
  const at = (ageMs: number) => judge([], { expected: { ...NOTHING, isAny: true }, ageMs });
  expect(at(100_000)).toMatchObject({ state: 'none', mayStillReport: true, recheckMs: 25_000 });
  expect(at(LIMITS.startMs).mayStillReport).toBeUndefined();
});

test.each<{ name: string; checks: Check[]; facts: Partial<CiFacts>; later: string }>([
  {
    name: 'the base has checks',
    checks: [],
    facts: { expected: { ...NOTHING, isAny: true } },
    later: 'none',
  },
  {
    name: 'any check is required',
    checks: [],
    facts: { required: { patterns: [], mayNeedCi: true } },
    later: 'none',
  },
  {
    name: 'only the push has reported',
    checks: [check('a', 'passed', { event: 'push' })],
    facts: { expected: { ...NOTHING, events: ['push', 'pull_request'] } },
    later: 'success',
  },
  {
    name: 'the head before had a further check',
    checks: [check('a', 'passed')],
    facts: { expected: { ...NOTHING, names: ['a', 'b'] } },
    later: 'success',
  },
])('when $name, a new head is pending, and later $later', ({ checks, facts, later }) => {
  expect(judge(checks, { expected: NOTHING, ...facts })).toMatchObject({
    state: 'pending',
    recheckMs: 5_000,
  });
  expect(judge(checks, { ...facts, ageMs: FIRST_REPORT_MS }).state).toBe(later);
});

test('what never starts or ends is named after its limit, and never passes', () => {
  const checks = [check('idle', 'pending'), check('slow', 'pending')];
  const at = (ageMs: number) => judge(checks, { ageMs, waiting: ['idle'], required: REQUIRED });
  expect(at(LIMITS.startMs - 1)).toMatchObject({ notStarted: [], unfinished: [], missing: [] });
  expect(at(LIMITS.startMs)).toMatchObject({ notStarted: ['idle'], unfinished: [], missing: [] });
  expect(at(LIMITS.runMs)).toMatchObject({ state: 'pending', unfinished: ['slow'], missing: ['ci/*'] });
  expect(judge([], { ageMs: LIMITS.startMs, required: REQUIRED })).toMatchObject({
    state: 'pending',
    missing: ['ci/*'],
  });
});

test('a re-run starts the limits again', () => {
  const again = check('a', 'pending', { updatedAt: LIMITS.runMs });
  expect(judge([again], { ageMs: LIMITS.runMs, waiting: ['a'] })).toMatchObject({
    notStarted: [],
    unfinished: [],
  });
});

test('a cancelled job is no failure, and is named unless a newer push follows', () => {
  const checks = [check('a', 'cancelled')];
  expect(judge(checks)).toMatchObject({ state: 'pending', toRepair: [], unfinished: [] });
  expect(judge(checks, { ageMs: PICK_UP_MS })).toMatchObject({
    state: 'pending',
    toRepair: [],
    unfinished: ['a'],
  });
});

test.each<{ name: string; facts: Partial<CiFacts>; repairs: number }>([
  { name: 'runs', facts: { ageMs: OTHER_CHECKS_MS - 1 }, repairs: 0 },
  { name: 'runs too long', facts: { ageMs: OTHER_CHECKS_MS }, repairs: 1 },
  { name: 'is next for the runner', facts: { waiting: ['b'] }, repairs: 0 },
  { name: 'has no runner', facts: { ageMs: PICK_UP_MS, waiting: ['b'] }, repairs: 1 },
])('while another job $name, a failure gets $repairs repairs', ({ facts, repairs }) => {
  const { state, toRepair } = judge([check('a', 'failed'), check('b', 'pending')], facts);
  expect([state, toRepair?.length]).toEqual(['failure', repairs]);
});

test('a failure of the base is named, and the other checks decide', () => {
  const onBase = new Map([['a', 'same' as const]]);
  const inherited = { failed: [], toRepair: [], failingOnBase: ['a'] };
  expect(judge([check('a', 'failed')], { onBase })).toMatchObject({ ...inherited, state: 'none' });
  expect(judge([check('a', 'failed'), check('b', 'passed')], { onBase })).toMatchObject({
    ...inherited,
    state: 'success',
  });
});

test('a failure waits for the same job of the base, but not without end', () => {
  const onBase = new Map([['a', 'awaited' as const]]);
  expect(judge([check('a', 'failed')], { onBase })).toMatchObject({ state: 'pending', toRepair: [] });
  expect(judge([check('a', 'failed')], { onBase, ageMs: OTHER_CHECKS_MS })).toMatchObject({
    toRepair: [{ name: 'a' }],
  });
});

test('the interval grows while CI runs, and further after it has failed', () => {
  const interval = (state: Check['state'], ageMs: number) => judge([check('a', state)], { ageMs }).recheckMs;
  expect([0, 100_000, 3_600_000].map((ageMs) => interval('pending', ageMs))).toEqual([5_000, 10_000, 60_000]);
  expect([interval('failed', 3_600_000), interval('passed', 0), interval('passed', LIMITS.startMs)]).toEqual([
    300_000,
    10_000,
    undefined,
  ]);
});

test.each<{ tip: Check['state']; mergeBase: Check['state']; compared: number; isRunning: boolean }>([
  { tip: 'passed', mergeBase: 'failed', compared: 0, isRunning: false },
  { tip: 'failed', mergeBase: 'passed', compared: 1, isRunning: false },
  { tip: 'pending', mergeBase: 'failed', compared: 1, isRunning: true },
  { tip: 'skipped', mergeBase: 'cancelled', compared: 0, isRunning: false },
])(
  'tip $tip and merge base $mergeBase leave $compared failures to compare',
  ({ tip, mergeBase, compared, isRunning }) => {
    const commits = [tip, mergeBase].map((state) => ({ checks: [check('a', state), check('b', 'failed')] }));
    const found = findOnBase(check('a', 'failed'), commits);
    expect([found.failed.length, found.isRunning]).toEqual([compared, isRunning]);
  },
);
