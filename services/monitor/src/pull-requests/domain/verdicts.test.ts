import { type work } from '@whoosh/contracts';
import { notCheckedLead, PLAIN } from '@whoosh/pull-request-text';
import { expect, test } from 'vitest';
import { type CiState } from './pull-request-state.ts';
import { caveatOf, headRows } from './verdicts.ts';

const PASSED: work.CheckResult = { name: 'test', status: 'passed', exit_code: 0, output: '' };
const GREEN: CiState = {
  state: 'success',
  failed: [],
  reported: ['lint', 'tests'],
  missing: [],
  failingOnBase: [],
  notStarted: [],
};

test('a missing database gets its cause, numbers and next step, and a green CI alone does not stand in for its check', () => {
  const checks: work.CheckResult[] = [
    { ...PASSED, status: 'could_not_run', cause: 'service', tests: { passed: 0, failed: 2 } },
  ];
  const { state, lines } = headRows({ checks, hasChecks: true, ci: GREEN }, PLAIN).checks;
  expect([state, lines[0]]).toEqual(['blocked', expect.stringContaining('test (0 passed, 2 failed)')]);
  expect(notCheckedLead(checks)).toMatch(
    /^> \*\*Not checked, because a database.*\n>\n> \*\*Next step:.*`services`/,
  );
});

test.each<[string, Partial<CiState>]>([
  ['pending', { state: 'none', reported: [] }],
  ['pending', { failingOnBase: ['tests'] }],
  ['success', {}],
])('code without a check is %s with the CI %j', (state, ci) => {
  const checks: work.CheckResult[] = [
    PASSED,
    { ...PASSED, name: 'api', status: 'could_not_run', cause: 'uncovered' },
  ];
  const evidence = { checks, hasChecks: true, ci: { ...GREEN, ...ci }, proof: undefined };
  expect(headRows(evidence, PLAIN).checks.state).toBe(state);
  expect(caveatOf(evidence)).toBe(state === 'pending' ? ', but changed code is not checked' : '');
});

test.each([
  [undefined, 'failure'],
  ['first_code', 'pending'],
  ['not_checked', 'pending'],
  ['presentation', 'success'],
] as const)('a fix without a test, with the cause %s, is %s', (cause, state) => {
  const found = { verdict: 'no_test', cause, kind: 'fix', is_kind_claimed: false } as const;
  expect(
    headRows({ proof: { ...found, tests: [], weakened: [] }, change: '', submitted: '' }, PLAIN).proof.state,
  ).toBe(state);
});

test.each([
  ['feature', ', but the change has no proof'],
  ['refactoring', ''],
] as const)('the headline of a %s without a test ends with "%s"', (kind, caveat) => {
  const proof = { verdict: 'no_test' as const, kind, is_kind_claimed: false, tests: [], weakened: [] };
  expect(caveatOf({ proof, checks: [], ci: undefined })).toBe(caveat);
});
