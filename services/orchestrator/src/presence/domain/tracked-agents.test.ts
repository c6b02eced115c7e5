import { describe, expect, test } from 'vitest';
import { newAgent } from '../../../test/domain-fixtures.ts';
import { type ReceivedClaim } from '../../agents/domain/received-claim.ts';
import { TrackedAgents } from './tracked-agents.ts';

const agent = newAgent({ at: 1_000 });
const claim = (state: ReceivedClaim['state'], at: number): ReceivedClaim => ({
  beatIndex: at,
  state,
  taskId: 't',
  beatsLeft: null,
  progress: null,
  at,
});

function tracking(...claims: readonly ReceivedClaim[]): TrackedAgents {
  const tracked = new TrackedAgents();
  tracked.set(agent);
  for (const one of claims) tracked.receive('a', one);
  return tracked;
}

test('a claim of an unknown agent is not kept', () => {
  expect(new TrackedAgents().receive('a', claim('idle', 2_000))).toBe('unknown');
});

test('the newest claim and the activity are visible before they are saved', () => {
  const tracked = tracking(claim('executing', 2_000), claim('blocked', 3_000));
  expect(tracked.withLastClaim(agent)).toMatchObject({ lastSeen: 3_000, activity: 'working' });
  expect(tracked.unsaved()).toMatchObject([
    { agentId: 'a', activity: 'working', claim: { state: 'blocked' } },
  ]);
});

describe('saving', () => {
  test('keeps a claim that arrived meanwhile for the next time', () => {
    const tracked = tracking(claim('executing', 2_000));
    const [saved] = tracked.unsaved();
    if (saved === undefined) throw new Error('there is one claim');
    tracked.receive('a', claim('completed', 3_000));
    tracked.markSaved(saved);
    expect(tracked.unsaved()).toMatchObject([{ activity: 'idle', claim: { state: 'completed' } }]);
    for (const last of tracked.unsaved()) tracked.markSaved(last);
    expect(tracked.unsaved()).toEqual([]);
  });

  test('sorts by agent, so that all replicas lock rows in the same order', () => {
    const tracked = new TrackedAgents();
    for (const agentId of ['c', 'a', 'b']) {
      tracked.set({ ...agent, agentId });
      tracked.receive(agentId, claim('idle', 2_000));
    }
    expect(tracked.unsaved().map(({ agentId }) => agentId)).toEqual(['a', 'b', 'c']);
  });
});

test('a claim that brings a silent agent back must be stored at once', () => {
  const tracked = tracking();
  tracked.set({ ...agent, status: 'stale', revision: 2, updatedAt: 20_000 });
  expect(tracked.receive('a', claim('idle', 19_000))).toBe('kept');
  expect(tracked.receive('a', claim('idle', 21_000))).toBe('changes');
});

test('an older revision of an agent is ignored, a removed agent is forgotten', () => {
  const tracked = tracking();
  tracked.set({ ...agent, status: 'offline', revision: 3 });
  tracked.set({ ...agent, revision: 2 });
  expect(tracked.get('a')?.status).toBe('offline');
  tracked.set({ ...agent, revision: 4, removedAt: 5_000 });
  expect(tracked.size).toBe(0);
});

test('after the clock was set back, agents with a time in the future are forgotten', () => {
  const tracked = tracking(claim('idle', 9_000));
  tracked.set({ ...agent, agentId: 'b' });
  tracked.set({ ...agent, agentId: 'c', status: 'offline', updatedAt: 9_000 });
  tracked.forgetAfter(8_000);
  expect(['a', 'b', 'c'].filter((agentId) => tracked.get(agentId) !== undefined)).toEqual(['b']);
});

test('only agents without a recent claim are forgotten', () => {
  const tracked = tracking(claim('idle', 9_000));
  tracked.forgetSilentSince(9_000);
  expect(tracked.size).toBe(1);
  tracked.forgetSilentSince(9_001);
  expect(tracked.size).toBe(0);
});
