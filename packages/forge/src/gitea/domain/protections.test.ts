import { expect, test } from 'vitest';
import { blockingRule, missingChecks, type Protection, RequiredChecksDocument } from './protections.ts';

const OPEN: Protection = { rule: 'whoosh/**', canPush: true, users: undefined, hasTeams: false };
const CLOSED: Protection = { ...OPEN, canPush: false };

test.each([
  { name: 'no protection', rules: [], prevents: undefined },
  { name: 'a protection of another branch', rules: [{ ...CLOSED, rule: 'main' }], prevents: undefined },
  { name: 'a closed one', rules: [CLOSED], prevents: 'whoosh/**' },
  { name: 'a closed one for all branches', rules: [{ ...CLOSED, rule: '**' }], prevents: '**' },
  { name: 'a pattern without a slash', rules: [{ ...CLOSED, rule: '*' }], prevents: undefined },
  { name: 'an open one before a closed one', rules: [OPEN, { ...CLOSED, rule: '**' }], prevents: undefined },
  { name: 'a list with WHOOSH', rules: [{ ...OPEN, users: ['dev', 'Whoosh'] }], prevents: undefined },
  { name: 'a list without WHOOSH', rules: [{ ...OPEN, users: ['dev'] }], prevents: 'whoosh/**' },
  { name: 'a list with teams', rules: [{ ...OPEN, users: [], hasTeams: true }], prevents: undefined },
])('$name prevents the push: $prevents', ({ rules, prevents }) => {
  expect(blockingRule(rules, 'whoosh/7-add-retry', 'whoosh')).toBe(prevents);
});

test('a list of users prevents nothing while the own user is unknown', () => {
  expect(blockingRule([{ ...OPEN, users: ['dev'] }], 'whoosh/7', undefined)).toBeUndefined();
});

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
  { name: 'any check, as those of WHOOSH', isEnabled: true, patterns: [], reported: [], missing: [] },
  { name: 'checks of WHOOSH', isEnabled: true, patterns: ['whoosh/*', '*/proof'], reported: [], missing: [] },
  { name: 'any check, and one', isEnabled: true, patterns: [], reported: ['ci'], missing: [] },
])('with $name, $missing are missing', ({ isEnabled, patterns, reported, missing }) => {
  const required = RequiredChecksDocument.parse({
    enable_status_check: isEnabled,
    status_check_contexts: patterns,
  });
  expect(missingChecks(required, reported).patterns).toEqual(missing);
});

test('a pattern for any check asks for CI, and one for the statuses of WHOOSH does not', () => {
  expect(missingChecks(['*'], [])).toEqual({ patterns: [], mayNeedCi: true });
  expect(missingChecks(['whoosh/*', '{whoosh/checks,whoosh/proof}', 'whoosh*'], [])).toEqual({
    patterns: [],
    mayNeedCi: false,
  });
});
