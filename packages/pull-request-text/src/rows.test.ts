import type { proof, work } from '@whoosh/contracts';
import { expect, test } from 'vitest';
import { checkDetails } from './checks-text.ts';
import { CELL } from './inline-text.ts';
import { evidenceRows, listRows, taskRows } from './rows/index.ts';

test('a check that is not needed is named so, and leaves no gap', () => {
  const checks = [
    {
      name: 'api',
      status: 'could_not_run',
      cause: 'no_tests',
      is_not_needed: true,
      exit_code: null,
      output: '',
    },
  ] as const;
  expect(evidenceRows({ checks }).checks).toMatchObject({
    state: 'success',
    lines: ['Not needed for the changed files: api'],
  });
  expect(checkDetails(checks)).toBe('');
});

test('the failure without the change stays text in its cell', () => {
  const found = { verdict: 'proven', kind: 'fix', is_kind_claimed: false } as const;
  const { lines } = evidenceRows(
    { proof: { ...found, tests: ['adds'], weakened: [], failure: 'a | <b> [x](y)' } },
    CELL,
  ).proof;
  expect(lines).toEqual([
    '**Fails before and passes now:** `adds`',
    'Without the change: `a \\| <b> [x](y)`',
  ]);
});

const PASSED: work.CheckResult = { name: 'lint', status: 'passed', exit_code: 0, output: '' };
const NOT_RUN: work.CheckResult = { ...PASSED, name: 'test', status: 'could_not_run', cause: 'run_failed' };
const PROVEN: proof.Proof = {
  verdict: 'proven',
  kind: 'fix',
  is_kind_claimed: false,
  tests: [],
  weakened: [],
};
const open = ['checks', 'proof', 'weakened'] as const;

test('an open row is never a success, and names the checks that are known', () => {
  expect(listRows({ checks: [PASSED, NOT_RUN], proof: PROVEN, open })).toMatchObject([
    { state: 'pending', lines: ['Passed: lint', 'Not finished'] },
    { state: 'pending', lines: ['Not finished'] },
    { state: 'pending', lines: ['Not finished'] },
  ]);
});

test('a known failure stays one in an open row', () => {
  const rows = listRows({
    checks: [{ ...PASSED, status: 'failed' }, NOT_RUN],
    proof: { ...PROVEN, verdict: 'no_test', weakened: ['rounds up'] },
    open,
  });
  expect(rows.map(({ state }) => state)).toEqual(['failure', 'failure', 'failure']);
});

test('a task whose fix has no test fails, and a check without a verdict only blocks', () => {
  const rows = taskRows({
    checks: { commit: null, verdict: 'unknown', items: [NOT_RUN] },
    proof: { ...PROVEN, verdict: 'no_test', commit: null },
  });
  expect(rows.map(({ state }) => state)).toEqual(['blocked', 'failure', 'success']);
});
