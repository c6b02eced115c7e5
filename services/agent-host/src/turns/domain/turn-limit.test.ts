import { expect, test } from 'vitest';
import { turnLimit } from './turn-limit.ts';

const LIMITS = { turnMinutes: 30, taskMinutes: 240 };

test.each([
  { name: 'the first turn has the limit of a turn', workedMinutes: 0, minutes: 30, unit: 'turn' },
  { name: 'a late turn has the rest of the task', workedMinutes: 230, minutes: 10, unit: 'task' },
  { name: 'nothing is left when the task is used up', workedMinutes: 250, minutes: 0, unit: 'task' },
])('$name', ({ workedMinutes, minutes, unit }) => {
  const { ms, reason } = turnLimit(LIMITS, workedMinutes * 60_000);
  expect(ms).toBe(minutes * 60_000);
  expect(reason).toContain(`minutes for one ${unit}.`);
});
