import { expect, test } from 'vitest';
import { KEPT_MEMORY_MIB_MAX, reasonToEnd, type RunFacts, RUNS_PER_PROCESS_MAX } from './reuse.ts';

const CLEAN: RunFacts = {
  isReleased: true,
  isClosed: true,
  isAllowed: true,
  leftOver: [],
  runs: RUNS_PER_PROCESS_MAX - 1,
  memoryMib: KEPT_MEMORY_MIB_MAX,
};

test.each([
  [{}, undefined],
  [{ isReleased: false }, 'stopped'],
  [{ isClosed: false }, 'not_closed'],
  [{ isAllowed: false }, 'not_allowed'],
  [{ leftOver: ['Timeout'] }, 'left_over'],
  [{ runs: RUNS_PER_PROCESS_MAX }, 'runs'],
  [{ memoryMib: KEPT_MEMORY_MIB_MAX + 1 }, 'memory'],
])('after a clean run with %j, the reason to end the process is %s', (change, reason) => {
  expect(reasonToEnd({ ...CLEAN, ...change })).toBe(reason);
});
