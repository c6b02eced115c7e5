import { agentView, deploymentView } from '@whoosh/contracts/testing';
import { expect, test } from 'vitest';
import { lateStart, latenessOf, openPromise, quietText } from './lateness.ts';

const AT = '2026-01-01T00:00:00.000Z';
const now = { nowMs: Date.parse(AT) + 20_000, beatMs: 500 };
const claim = {
  beat_index: 1_105,
  state: 'executing',
  task_id: 't',
  beats_left: 3,
  due_beat: 1_100,
  progress: null,
  at: AT,
} as const;

test.each([
  [
    'is late after the beat of its first promise',
    { last_claim: claim },
    { by: '5 beats late (3 s)', promise: 'a result by beat 1,100' },
  ],
  ['is on time until then', { last_claim: { ...claim, beat_index: 1_100 } }, undefined],
  ['owes nothing without a promise', { last_claim: { ...claim, due_beat: null } }, undefined],
  ['owes nothing before its first StatusClaim', { last_claim: null }, undefined],
  ['owes nothing when it is offline', { last_claim: claim, status: 'offline' }, undefined],
  [
    'is late when it is silent',
    { status: 'stale', last_seen: AT },
    { by: 'silent for 20 s', promise: 'a StatusClaim in each beat' },
  ],
] as const)('an agent %s', (_name, change, expected) => {
  const late = latenessOf(agentView({ status: 'online', ...change }), now);
  expect(late && { by: late.by, promise: late.promise }).toEqual(expected);
});

test('an agent without a promise has no estimate, and one without activity is quiet', () => {
  const quiet = { ...claim, due_beat: null, quiet_seconds: 660, is_quiet: true };
  const agent = agentView({ status: 'online', last_claim: quiet });
  expect([openPromise(agent, 500), quietText(agent)]).toEqual(['no estimate', 'quiet for 11 min']);
  const active = agentView({ status: 'online', last_claim: { ...claim, beat_index: 861, quiet_seconds: 9 } });
  expect([openPromise(active, 500), quietText(active)]).toEqual([
    'result by beat 1,100, in 2 min',
    undefined,
  ]);
});

test.each([
  ['is late after its deadline', {}, '20 s late'],
  ['is on time when it runs', { status: 'healthy' }, undefined],
  ['owes nothing when it is not needed any more', { desired: 'absent' }, undefined],
] as const)('a started agent %s', (_name, change, by) => {
  const started = deploymentView({ status: 'running', healthy_deadline_at: AT, ...change });
  expect(lateStart(started, now.nowMs)?.by).toBe(by);
});
