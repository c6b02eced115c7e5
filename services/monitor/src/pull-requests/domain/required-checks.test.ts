import { expect, test } from 'vitest';
import { missingChecks } from './required-checks.ts';

test.each([
  { name: 'a branch without required checks', isEnabled: false, patterns: ['ci'], reported: [], missing: [] },
  { name: 'no report', isEnabled: true, patterns: ['a', 'b'], reported: [], missing: ['a', 'b'] },
  { name: 'one of two reports', isEnabled: true, patterns: ['a', 'b'], reported: ['b'], missing: ['a'] },
  { name: 'a pattern', isEnabled: true, patterns: ['ci/*'], reported: ['ci/test (push)'], missing: [] },
  {
    name: 'a similar name',
    isEnabled: true,
    patterns: ['ci.test'],
    reported: ['ci/test'],
    missing: ['ci.test'],
  },
  { name: 'any check, and none', isEnabled: true, patterns: [], reported: [], missing: ['*'] },
  { name: 'any check, and one', isEnabled: true, patterns: [], reported: ['ci'], missing: [] },
])('with $name, $missing are missing', ({ isEnabled, patterns, reported, missing }) => {
  expect(missingChecks({ isEnabled, patterns }, reported)).toEqual(missing);
});
