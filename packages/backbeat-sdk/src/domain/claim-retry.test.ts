import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { answerWithinMs, CLAIM_RETRY_MAX_MS, nextTryMs } from './claim-retry.ts';

test('retries until 15 s have passed, and leaves time for the last answer', async () => {
  await fc.assert(
    fc.property(
      fc.double({ min: 0, max: 1e9, noNaN: true }),
      fc.iterator(fc.double({ min: 0, max: 1, maxExcluded: true, noNaN: true }), { minLength: Infinity }),
      fc.iterator(fc.double({ min: 0, max: 1, noNaN: true }), { minLength: Infinity }),
      (dueMs, chances, delays) => {
        const giveUpAtMs = dueMs + CLAIM_RETRY_MAX_MS;
        let startMs = dueMs;
        for (let attempts = 1; ; attempts += 1) {
          const answerMs = answerWithinMs([giveUpAtMs], startMs);
          expect(startMs + answerMs).toBeLessThan(giveUpAtMs + 1);
          const failedMs = startMs + answerMs * (delays.next().value ?? 0);
          const againMs = nextTryMs({ giveUpAtMs, attempts }, failedMs, chances.next().value ?? 0);
          if (againMs === undefined) {
            expect(failedMs).toBeGreaterThanOrEqual(giveUpAtMs - 500);
            return;
          }
          expect(againMs).toBeGreaterThanOrEqual(Math.min(failedMs, giveUpAtMs));
          expect(againMs).toBeLessThanOrEqual(failedMs + 2_000);
          // The random wait can be zero, but time passes anyway.
          startMs = Math.max(againMs, startMs + 100);
        }
      },
    ),
  );
});

test('waits two seconds for an answer, and less if a claim of the batch ends sooner', () => {
  expect(answerWithinMs([15_000, 40_000], 0)).toBe(2_000);
  expect(answerWithinMs([40_000, 15_000], 14_500)).toBe(500);
  expect(answerWithinMs([15_000], 15_001)).toBe(1);
});
