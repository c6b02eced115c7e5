import { type FailureClass } from '@whoosh/contracts/failures';
import { describe, expect, test } from 'vitest';
import { ATTEMPTS_MAX, type FailureRecord, nextStep, FAILING_MAX_MS } from './next-step.ts';

const NOW = 1_000_000_000_000;
const failed = (failure: FailureClass, attempts: number, forMs = 0): FailureRecord => ({
  failure,
  attempts,
  failingSince: new Date(NOW - forMs),
});
const first: FailureRecord = { failure: null, attempts: 0, failingSince: null };

describe('nextStep', () => {
  test('counts the attempts of an invalid message and gives it up with the eighth', () => {
    expect(nextStep(first, { class: 'invalid' }, NOW)).toEqual({
      kind: 'retry',
      attempts: 1,
      backoff: 'invalid',
    });
    expect(nextStep(failed('invalid', ATTEMPTS_MAX - 2), { class: 'invalid' }, NOW)).toMatchObject({
      kind: 'retry',
    });
    expect(nextStep(failed('invalid', ATTEMPTS_MAX - 1), { class: 'invalid' }, NOW)).toEqual({
      kind: 'dead_letter',
      attempts: ATTEMPTS_MAX,
    });
  });

  test('tries a failing source for a day, however often', () => {
    const failure = { class: 'source_failed' } as const;
    expect(nextStep(failed('source_failed', 500, FAILING_MAX_MS - 1), failure, NOW)).toEqual({
      kind: 'retry',
      attempts: 501,
      backoff: 'source_failed',
    });
    expect(nextStep(failed('source_failed', 3, FAILING_MAX_MS), failure, NOW).kind).toBe('dead_letter');
  });

  test('starts to count anew when the class changes, and still ends after a day', () => {
    expect(nextStep(failed('source_failed', 30), { class: 'invalid' }, NOW)).toMatchObject({ attempts: 1 });
    const alternating = nextStep(failed('source_failed', 1, FAILING_MAX_MS), { class: 'invalid' }, NOW);
    expect(alternating.kind).toBe('dead_letter');
  });

  test('never gives a message up because of a dependency or its version', () => {
    const old = failed('invalid', ATTEMPTS_MAX - 1, 10 * FAILING_MAX_MS);
    expect(nextStep(old, { class: 'dependency_unavailable' }, NOW)).toEqual({ kind: 'pause' });
    expect(nextStep(old, { class: 'newer_version' }, NOW)).toEqual({ kind: 'defer' });
  });
});
