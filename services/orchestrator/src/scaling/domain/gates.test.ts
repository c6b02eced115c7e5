import { describe, expect, test } from 'vitest';
import { begun, newDeployment, wantedSeat } from '../../../test/domain-fixtures.ts';
import { type DeploymentInput } from '../../deployments/domain/deployment.ts';
import { agentsGate, backbeatGate, chorusGate, kachingGate, combineGates } from './gates.ts';

const BEGUN = begun(1_000);
const RUNNING: DeploymentInput = { type: 'seen_running', at: 2_000, generation: 1, runtimeRef: 'r' };
const HEALTHY: DeploymentInput = { type: 'claim_heard', at: 5_000 };
const ENDED: DeploymentInput = {
  type: 'ended',
  at: 6_000,
  generation: 1,
  reason: 'it exited with 1',
  retryInMs: 10,
};

describe('the agents of a wave that started at 0 and must be healthy for 4 s', () => {
  const healthy = [BEGUN, RUNNING, HEALTHY];
  test.each([
    {
      name: 'pass when all are healthy for long enough',
      all: [healthy, healthy],
      now: 9_000,
      result: 'pass',
    },
    { name: 'wait while they are healthy for a shorter time', all: [healthy], now: 8_999, result: undefined },
    {
      name: 'wait while one still starts',
      all: [healthy, [BEGUN, RUNNING]],
      now: 299_999,
      result: undefined,
    },
    { name: 'fail when one is not healthy in time', all: [healthy, []], now: 300_000, result: 'fail' },
    {
      name: 'fail at once when one ended',
      all: [healthy, [BEGUN, RUNNING, ENDED]],
      now: 6_000,
      result: 'fail',
    },
    {
      name: 'fail when the second attempt of one runs already',
      all: [[BEGUN, RUNNING, ENDED, { ...BEGUN, at: 7_000 }]],
      now: 7_000,
      result: 'fail',
    },
  ])('$name', ({ all, now, result }) => {
    const deployments = all.map((inputs) => newDeployment(wantedSeat, ...inputs));
    const gate = agentsGate({ deployments, startedAt: 0, minHealthyMs: 4_000, beatMs: 2_000, now });
    expect(gate?.result).toBe(result);
  });
});

describe('BACKBEAT', () => {
  const good = { isConnected: true, beatMs: 2_000, lastBeatAgeMs: 1_900, offsetMs: 3 };
  test.each([
    ['beats arrive in time', good, 'pass'],
    ['there is no connection', { ...good, isConnected: false }, 'inconclusive'],
    ['no beat was received yet', { ...good, lastBeatAgeMs: undefined }, 'inconclusive'],
    ['three beats are missing', { ...good, lastBeatAgeMs: 6_001 }, 'fail'],
    ['beats are late', { ...good, offsetMs: 1_001 }, 'fail'],
    ['beats are early', { ...good, offsetMs: -1_001 }, 'fail'],
    ['long beats are late by a small share', { ...good, beatMs: 30_000, offsetMs: 2_900 }, 'pass'],
  ] as const)('%s', (_, observation, result) => {
    expect(backbeatGate(observation).result).toBe(result);
  });
});

test.each([
  [{ seen: 0, online: 0 }, 'inconclusive'],
  [{ seen: 4, online: 2 }, 'pass'],
  [{ seen: 5, online: 2 }, 'fail'],
] as const)('CHORUS: %o is %s', (agents, result) => {
  expect(chorusGate(agents).result).toBe(result);
});

test.each([
  [{ status: 200 }, 'pass'],
  [{ status: 403 }, 'fail'],
  [{ status: 503 }, 'inconclusive'],
  [{ error: 'timeout' }, 'inconclusive'],
] as const)('KACHING: %o is %s', (response, result) => {
  expect(kachingGate(response).result).toBe(result);
});

test.each([
  [['pass', 'pass'], 'pass'],
  [['pass', 'inconclusive'], 'inconclusive'],
  [['inconclusive', 'fail'], 'fail'],
] as const)('the gates %j give %s', (results, verdict) => {
  expect(combineGates(results.map((result) => ({ gate: 'chorus', result, reason: '' })))).toBe(verdict);
});
