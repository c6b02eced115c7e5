import type { agents } from '@whoosh/contracts';
import { describe, expect, test } from 'vitest';
import { brokenPromise, lateStart, openPromise, workText } from './promises.ts';

const AT = '2026-01-01T00:00:00Z';
const NOW_MS = Date.parse('2026-01-01T00:00:20Z');
const claim = {
  beat_index: 110,
  state: 'executing',
  task_id: 't',
  beats_left: 3,
  due_beat: 108,
  progress: 0.5,
  at: AT,
} as const;
const agent = (change: Partial<agents.AgentView>) =>
  ({ agent_id: 'a', status: 'online', last_seen: AT, last_claim: claim, ...change }) as agents.AgentView;

describe('an agent', () => {
  test.each<[string, Partial<agents.AgentView>, string | undefined]>([
    [
      'is late when it still works after the beat of its promise',
      {},
      'promised a result by beat 108, 2 beats ago',
    ],
    ['is on time until then', { last_claim: { ...claim, beat_index: 108 } }, undefined],
    ['is not late without a promise', { last_claim: { ...claim, due_beat: null } }, undefined],
    ['owes nothing before its first StatusClaim', { last_claim: null }, undefined],
    [
      'is late when it is silent',
      { status: 'stale' },
      'promised a StatusClaim per beat, and has sent none for 20 s',
    ],
    ['owes nothing when it is offline', { status: 'offline' }, undefined],
  ])('%s', (_name, change, expected) => {
    expect(brokenPromise(agent(change), NOW_MS)).toBe(expected);
  });
});

test.each<[Partial<agents.LastClaim>, string, string]>([
  [{ beat_index: 100, files_changed: 2 }, 'executing, 50 % done, 2 files changed', 'on time, 8 beats left'],
  [
    { due_beat: null, progress: null, quiet_seconds: 660, is_quiet: true },
    'executing, quiet for 11 min',
    'no estimate',
  ],
  [{ state: 'planning', step: 'installing', due_beat: null, progress: null }, 'installing', 'no estimate'],
  [{ state: 'completed', due_beat: null, progress: 1 }, 'completed', '–'],
])('the claim %o reads "%s" and "%s"', (change, work, promise) => {
  const view = agent({ last_claim: { ...claim, ...change } });
  expect([workText(view), openPromise(view)]).toEqual([work, promise]);
});

describe('a deployment', () => {
  const started = { agent_id: 'a', status: 'running', desired: 'present', healthy_deadline_at: AT } as const;
  test.each([
    ['is late after its deadline', started, 'had to send its first StatusClaim 20 s ago'],
    [
      'is on time until then',
      { ...started, healthy_deadline_at: '2026-01-01T00:00:20Z' } as const,
      undefined,
    ],
    ['is on time when its agent is healthy', { ...started, status: 'healthy' } as const, undefined],
    ['owes nothing when it is no longer needed', { ...started, desired: 'absent' } as const, undefined],
  ])('%s', (_name, deployment, expected) => {
    expect(lateStart(deployment, NOW_MS)).toBe(expected);
  });
});
