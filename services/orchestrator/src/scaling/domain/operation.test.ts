import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { type Gate } from './gates.ts';
import { type ScalingInput, type ScalingOperation, stepScaling, waveSizes } from './operation.ts';

const order = {
  id: 'o',
  direction: 'up',
  role: 'developer',
  agents: 7,
  waveSizes: [1, 3, 3],
  staggerBeats: 1,
  minHealthyBeats: 2,
  requestedBy: 'user:ada',
} as const;
const START: ScalingInput = { type: 'wave_started', at: 2 };
const RESUME: ScalingInput = { type: 'resumed', at: 9, by: 'user:ada' };
const CANCEL: ScalingInput = { type: 'cancelled', at: 9, by: 'user:ada' };

function checked(result: Gate['result']): ScalingInput {
  return { type: 'wave_checked', at: 5, result, gates: [{ gate: 'kaching', result, reason: 'it says so' }] };
}

function after(...inputs: readonly ScalingInput[]): ScalingOperation {
  const { state } = stepScaling(undefined, { type: 'requested', at: 1, order });
  return inputs.reduce((operation, input) => stepScaling(operation, input).state, state);
}

test.each([
  { name: 'waits for its first wave', inputs: [], status: 'running', waves: [] },
  { name: 'opens one wave at a time', inputs: [START, START], status: 'running', waves: ['open'] },
  {
    name: 'completes when all waves have passed',
    inputs: [START, checked('pass'), START, checked('pass'), START, checked('pass')],
    status: 'completed',
    waves: ['passed', 'passed', 'passed'],
  },
  {
    name: 'fails with the first wave that fails, and starts no other',
    inputs: [START, checked('pass'), START, checked('fail'), START],
    status: 'failed',
    waves: ['passed', 'rolled_back'],
  },
  {
    name: 'is held by an inconclusive gate',
    inputs: [START, checked('inconclusive')],
    status: 'held',
    waves: ['open'],
  },
  {
    name: 'stays held when the gates pass later',
    inputs: [START, checked('inconclusive'), checked('pass')],
    status: 'held',
    waves: ['open'],
  },
  {
    name: 'fails while it is held',
    inputs: [START, checked('inconclusive'), checked('fail')],
    status: 'failed',
    waves: ['rolled_back'],
  },
  {
    name: 'continues when an administrator resumes it',
    inputs: [START, checked('inconclusive'), RESUME, checked('pass')],
    status: 'running',
    waves: ['passed'],
  },
  {
    name: 'is cancelled with its open wave only',
    inputs: [START, checked('pass'), START, CANCEL, START],
    status: 'cancelled',
    waves: ['passed', 'rolled_back'],
  },
])('an operation $name', ({ inputs, status, waves }) => {
  const operation = after(...inputs);
  expect({ status: operation.status, waves: operation.waves.map((wave) => wave.status) }).toEqual({
    status,
    waves,
  });
});

test('the reason names the wave and the gate', () => {
  expect(after(START, checked('fail')).reason).toBe('wave 1 of 3 was rolled back: kaching: it says so');
});

test('waves contain all agents, and none is larger than allowed', async () => {
  expect(waveSizes(12, { size: 5, canary: true })).toEqual([1, 5, 5, 1]);
  await fc.assert(
    fc.property(
      fc.integer({ min: 1, max: 200 }),
      fc.integer({ min: 1, max: 50 }),
      fc.boolean(),
      (agents, size, canary) => {
        const sizes = waveSizes(agents, { size, canary });
        expect(sizes.reduce((sum, one) => sum + one, 0)).toBe(agents);
        expect(sizes.every((one) => one >= 1 && one <= size)).toBe(true);
        if (canary) expect(sizes[0]).toBe(1);
      },
    ),
  );
});
