import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { type ReceivedClaim } from '../../agents/domain/received-claim.ts';
import { isWorthVerifying } from './worth-verifying.ts';

const accepted: ReceivedClaim = {
  beatIndex: 7,
  state: 'executing',
  taskId: 't',
  beatsLeft: 3,
  progress: 0.5,
  at: 1_000_000,
};

describe('a claim is worth verifying', () => {
  test('when no claim of the agent was accepted yet', () => {
    expect(isWorthVerifying(undefined, accepted)).toBe(true);
    expect(isWorthVerifying(null, accepted)).toBe(true);
  });

  test('at once when it has another state or task', () => {
    expect(isWorthVerifying(accepted, { ...accepted, state: 'completed' })).toBe(true);
    expect(isWorthVerifying(accepted, { ...accepted, taskId: 'u' })).toBe(true);
    expect(isWorthVerifying(accepted, { ...accepted, taskId: null })).toBe(true);
  });

  test('after five seconds of the same state, even when the clock was set back', () => {
    const again = { ...accepted, beatIndex: 8, beatsLeft: 2, progress: 0.6 };
    expect(isWorthVerifying(accepted, { ...again, at: accepted.at + 1_999 })).toBe(false);
    expect(isWorthVerifying(accepted, { ...again, at: accepted.at + 5_000 })).toBe(true);
    expect(isWorthVerifying(accepted, { ...again, at: accepted.at - 5_000 })).toBe(true);
  });
});

test('one repeated claim is verified every five seconds', async () => {
  await fc.assert(
    fc.property(fc.array(fc.integer({ min: 1, max: 1_500 }), { maxLength: 300 }), (pauses) => {
      let last = accepted;
      let now = accepted.at;
      let looks = 0;
      for (const pause of pauses) {
        now += pause;
        if (!isWorthVerifying(last, { ...accepted, at: now })) continue;
        expect(now - last.at).toBeLessThan(5_000 + pause);
        last = { ...accepted, at: now };
        looks += 1;
      }
      expect(looks).toBeLessThanOrEqual((now - accepted.at) / 5_000);
    }),
  );
});
