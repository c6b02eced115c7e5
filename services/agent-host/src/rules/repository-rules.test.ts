import { expect, test } from 'vitest';
import { checkLimitMs, rulesOf } from './repository-rules.ts';

const PROFILE = { turn_minutes: 30, task_minutes: 240 };
const paths = { protected: [], allowed: [] };

test('without limits of the repository, those of the operator apply', () => {
  expect(rulesOf({ limits: {}, paths }, PROFILE).limits).toEqual({
    turnMinutes: 30,
    taskMinutes: 240,
    files: 200,
  });
  expect(rulesOf({ limits: {}, paths }, { ...PROFILE, files: 900 }).limits.files).toBe(900);
});

test('a repository can only lower a limit', () => {
  const limits = { turn_minutes: 10, task_minutes: 1000, files: 5000 };
  expect(rulesOf({ limits, paths }, PROFILE).limits).toEqual({
    turnMinutes: 10,
    taskMinutes: 240,
    files: 200,
  });
});

test.each([
  [30, {}, {}],
  [10, { turn_minutes: 10 }, {}],
  [90, { turn_minutes: 10, check_minutes: 90 }, {}],
  [240, { check_minutes: 1_000 }, {}],
  [45, { check_minutes: 90 }, { check_minutes: 45 }],
  [5, {}, { check_minutes: 5 }],
])('a check gets %d minutes with the limits %j, and %j of the operator', (minutes, limits, operator) => {
  expect(checkLimitMs(limits, { ...PROFILE, ...operator })).toBe(minutes * 60_000);
});
