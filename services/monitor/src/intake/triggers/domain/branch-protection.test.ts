import { expect, test } from 'vitest';
import { type BranchProtection, preventingRule } from './branch-protection.ts';

const OPEN: BranchProtection = { rule: 'whoosh/**', canPush: true, users: undefined, hasTeams: false };
const CLOSED: BranchProtection = { ...OPEN, canPush: false };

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
  expect(preventingRule(rules, 'whoosh/7-add-retry', 'whoosh')).toBe(prevents);
});

test('a list of users prevents nothing while the own user is unknown', () => {
  expect(preventingRule([{ ...OPEN, users: ['dev'] }], 'whoosh/7', undefined)).toBeUndefined();
});
