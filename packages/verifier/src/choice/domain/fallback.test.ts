import { type proof, type work } from '@whoosh/contracts';
import { expect, test } from 'vitest';
import { findGap, isGuessBetter, type Verified } from './fallback.ts';

const PASSED: work.CheckResult = { name: 'tests', status: 'passed', exit_code: 0, output: '' };
const FAILED: work.CheckResult = { ...PASSED, status: 'failed' };
const DEAD: work.CheckResult = { ...PASSED, status: 'could_not_run', cause: 'service', note: 'No server.' };
const PROVEN = { verdict: 'proven' } as const;
const found = (checks: work.CheckResult[], more: Partial<proof.Proof> = {}): Verified => ({
  checks,
  proof: { verdict: 'unknown', kind: 'fix', is_kind_claimed: false, tests: [], weakened: [], ...more },
});

test('the environment and unrun tests lead to the guess, and a fault of the change never does', () => {
  expect(findGap(found([DEAD]))).toBe('`tests` is not checked. No server.');
  expect(findGap(found([PASSED], { finding: 'not_run' }))).toBe('The checks do not run the tests.');
  expect(findGap(found([DEAD, FAILED]))).toBeUndefined();
  expect(findGap(found([PASSED], { verdict: 'passes_without' }))).toBeUndefined();
});

test('the guess is reported when it judges more, also against the change', () => {
  expect(isGuessBetter(found([PASSED], PROVEN), found([DEAD]))).toBe(true);
  expect(isGuessBetter(found([FAILED]), found([DEAD]))).toBe(true);
  expect(isGuessBetter(found([DEAD]), found([DEAD]))).toBe(false);
  expect(isGuessBetter(found([PASSED]), found([PASSED, DEAD], PROVEN))).toBe(false);
});
