import { expect, test } from 'vitest';
import { type ChangeRecord } from './record.ts';
import { type TimedAttempt, timesOf } from './times.ts';

const times = { setup_ms: 5, agent_ms: 30, checks_ms: 50, proof_ms: 3 };
const work = (beganAt: number) => ({ beganAt, at: beganAt + 90, isReview: false, times });
const pull = (at: number, state: string, checks: string) =>
  ({ at, input: { pullRequest: { state, checks } } }) as ChangeRecord;
const of = (attempt: Partial<TimedAttempt>) =>
  timesOf({ startedAt: 0, rounds: [work(10)], feedbackAt: [], changes: [], ...attempt });

test('the parts add up to the time until the pull request is ready', () => {
  const review = { beganAt: 60, at: 120, isReview: true, times: undefined };
  const changes = [
    pull(103, 'draft', 'pending'),
    pull(200, 'open', 'success'),
    pull(900, 'merged', 'success'),
  ];
  expect(of({ rounds: [work(10), review], changes })).toEqual({
    ...times,
    waiting_ms: 12,
    review_ms: 20,
    ci_ms: 80,
    unknown_ms: 0,
  });
});

test('the wait for a person does not count', () => {
  const changes = [pull(104, 'open', 'none'), pull(5_001, 'draft', 'none'), pull(5_101, 'open', 'none')];
  expect(of({ rounds: [work(10), work(5_007)], feedbackAt: [5_000], changes })).toMatchObject({
    waiting_ms: 10 + 2 + 4 + 7 + 2 + 4,
    agent_ms: 60,
  });
});

test('a round without times is not given to any part, and an attempt without a result has none', () => {
  expect(of({ rounds: [{ ...work(10), times: undefined }] })).toMatchObject({ agent_ms: 0, unknown_ms: 90 });
  expect(of({ rounds: [] })).toBeUndefined();
});
