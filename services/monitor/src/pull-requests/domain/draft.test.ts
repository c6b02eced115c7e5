import { expect, test } from 'vitest';
import { findDraftReasons, shouldBeDraft, withKnownChecks } from './draft.ts';

const READY = { isDraft: false, hasNewResult: false, needsPerson: false, checks: 'success' } as const;
const DRAFT = { ...READY, isDraft: true } as const;

test.each([
  { name: 'a draft whose checks have passed', facts: DRAFT, is: false },
  { name: 'a draft without checks', facts: { ...DRAFT, checks: 'none' }, is: false },
  { name: 'a draft whose checks run', facts: { ...DRAFT, checks: 'pending' }, is: true },
  { name: 'a ready one whose checks run', facts: { ...READY, checks: 'pending' }, is: false },
  { name: 'a ready one whose checks fail', facts: { ...READY, checks: 'failure' }, is: true },
  { name: 'a draft with a problem', facts: { ...DRAFT, needsPerson: true }, is: true },
  {
    name: 'a new result with a problem',
    facts: { ...READY, needsPerson: true, hasNewResult: true },
    is: true,
  },
  {
    name: 'one with a problem that a person has made ready',
    facts: { ...READY, needsPerson: true },
    is: false,
  },
] as const)('$name should be a draft: $is', ({ facts, is }) => {
  expect(shouldBeDraft(facts)).toBe(is);
});

test.each([
  ['passed', []],
  ['failed_before', []],
  ['failed', ['`test` failed']],
  ['could_not_run', ['`test` could not run']],
] as const)('a check with the status %s gives the reasons %j', (status, reasons) => {
  const checks = [{ name: 'test', status, exit_code: 1, output: '' }];
  expect(findDraftReasons({ head: 'a', hasChecks: true, checks }, [])).toEqual(reasons);
});

test('a result without the results of its checks is not ready, unless an earlier round has checked the same commit', () => {
  const checks = [{ name: 'test', status: 'passed', exit_code: 0, output: '' } as const];
  const earlier = [{ head: 'a', hasChecks: true, checks }];
  const reasons = (head: string) =>
    findDraftReasons(withKnownChecks({ head, hasChecks: true, checks: [] }, earlier), []);
  expect(reasons('a')).toEqual([]);
  expect(reasons('b')).toEqual(['its checks have no results']);
});
