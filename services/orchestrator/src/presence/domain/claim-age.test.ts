import { describe, expect, test } from 'vitest';
import { newAgent, noDeployment } from '../../../test/domain-fixtures.ts';
import { type Agent } from '../../agents/domain/agent.ts';
import { type ReceivedClaim } from '../../agents/domain/received-claim.ts';
import { changesAgent, claimTime, isCurrent, isOlderClaim } from './claim-age.ts';

describe('a claim is current', () => {
  test.each([
    ['of this beat', 1_000, 500, true],
    ['of the next beat', 1_001, 500, true],
    ['of a beat further ahead', 1_002, 500, false],
    ['of 45 seconds ago', 910, 500, true],
    ['of a beat more than 45 seconds ago', 909, 500, false],
    ['of nine slow beats ago', 991, 30_000, true],
    ['of ten slow beats ago', 990, 30_000, false],
    ['of beat 0', 0, 500, false],
    ['of the largest number', Number.MAX_SAFE_INTEGER, 500, false],
  ])('%s', (_what, beatIndex, beatMs, expected) => {
    expect(isCurrent(beatIndex, { index: 1_000, beatMs })).toBe(expected);
  });
});

describe('the time of a claim', () => {
  const current = { index: 1_000, beatMs: 500 };
  test.each([
    ['of this beat: now', 1_000, 0],
    ['of the next: now', 1_001, 0],
    ['of the beat before: now', 999, 0],
    ['of three beats ago: one second ago', 997, 1_000],
    ['of 90 beats ago: 44.5 seconds ago', 910, 44_500],
  ])('%s', (_what, beatIndex, agoMs) => {
    expect(claimTime(beatIndex, current, 1_700_000_000_000)).toBe(1_700_000_000_000 - agoMs);
  });

  test('stays the same when the claim is sent again later', () => {
    const beatMs = 500;
    const times = Array.from({ length: 60 }, (_, beats) =>
      claimTime(1_000, { index: 1_001 + beats, beatMs }, 1_700_000_000_000 + beats * beatMs),
    );
    expect(new Set(times).size).toBe(1);
  });
});

describe('a claim is older than the last one', () => {
  const last: ReceivedClaim = {
    beatIndex: 10,
    state: 'completed',
    taskId: 't',
    beatsLeft: null,
    progress: 1,
    at: 1_000_000,
  };
  test.each([
    ['of an earlier beat and time', 8, 999_000, true],
    ['of the same beat', 10, 999_000, false],
    ['of a later beat, after the clock was set back', 11, 400_000, false],
    ['of beat 0 after the pulse began again', 0, 1_000_500, false],
  ])('%s', (_what, beatIndex, at, expected) => {
    expect(isOlderClaim({ ...last, beatIndex, at }, last)).toBe(expected);
  });

  test('no claim is older than none', () => {
    expect(isOlderClaim(last, undefined)).toBe(false);
    expect(isOlderClaim(last, null)).toBe(false);
  });
});

describe('a claim changes an agent', () => {
  const agent = newAgent({ at: 1_000_000 });
  const deployed = newAgent({ at: 1_000_000, origin: { ...noDeployment, source: 'deployed' } });
  const claim = (at: number, state: ReceivedClaim['state'] = 'idle'): ReceivedClaim => ({
    beatIndex: 10,
    state,
    taskId: 't',
    beatsLeft: null,
    progress: null,
    at,
  });
  const silent = (status: Agent['status']): Agent => ({ ...agent, status, updatedAt: 1_020_000 });

  test.each([
    ['that stays idle', agent, claim(1_000_500), false],
    ['that starts to work', agent, claim(1_000_500, 'executing'), false],
    ['that starts the task of its deployment', deployed, claim(1_000_500, 'executing'), true],
    ['that works on that task again', { ...deployed, hasWorked: true }, claim(1_000_500, 'executing'), false],
    ['that is stale, when the claim is newer', silent('stale'), claim(1_020_001), true],
    ['that is stale, when the claim is older', silent('stale'), claim(1_020_000), false],
    ['that is offline, when the claim is newer', silent('offline'), claim(1_020_001), true],
    ['that is offline, when the claim is older', silent('offline'), claim(1_020_000), false],
    ['that is removed', { ...deployed, removedAt: 1_010_000 }, claim(1_030_000, 'executing'), false],
  ])('%s', (_what, of, received, expected) => {
    expect(changesAgent(of, received)).toBe(expected);
  });

  test('an old claim that is sent again and again does not bring a stale agent back', () => {
    const stale: Agent = { ...agent, status: 'stale', updatedAt: 1_015_000 };
    for (let beats = 30; beats <= 90; beats += 1) {
      const now = 1_000_000 + beats * 500;
      const at = claimTime(0, { index: beats, beatMs: 500 }, now);
      expect(changesAgent(stale, claim(at))).toBe(false);
    }
  });
});
