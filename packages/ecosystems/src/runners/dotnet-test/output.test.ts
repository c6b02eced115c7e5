import { expect, test } from 'vitest';
import { hasExitedEarly, readOutput } from '../results.ts';

const FAILED = '  Failed Shop.CartTests.Adds(n: 2) [< 1 ms]';

test.each([
  [
    'Failed!  - Failed:     1, Passed:     4, Skipped:     2, Total:     7, Duration: 6 s - A.dll (net8.0)',
    'Passed!  - Failed:     0, Passed:     1, Skipped:     0, Total:     1, Duration: 1 s - B.dll (net8.0)',
  ],
  ['Test Run Failed.', 'Total tests: 6', '     Passed: 5', '     Failed: 1'],
])('the summary that begins with "%s" is counted', (...summary) => {
  const failures = [{ name: 'Shop.CartTests.Adds(n: 2)' }];
  expect(readOutput([FAILED, ...summary])).toMatchObject({ passed: 5, failures, isComplete: true });
});

test('dotnet test does not pass when it only restores', () => {
  const run = { lines: ['  All projects are up-to-date for restore.'], reports: [] };
  expect(hasExitedEarly({ ...run, command: 'dotnet test' })).toBe(true);
  expect(hasExitedEarly({ ...run, command: 'dotnet build' })).toBe(false);
});
