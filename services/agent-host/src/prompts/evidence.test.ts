import { expect, test } from 'vitest';
import { checksPrompt } from './checks.ts';
import { proofPrompt } from './proof.ts';

test('the agent gets a turn only for a failed check, with the new tests and both outputs', () => {
  const check = { name: 'test', exit_code: 1, output: 'now', base_output: 'before' };
  expect(
    checksPrompt([
      { ...check, status: 'failed_before' },
      { ...check, status: 'could_not_run' },
    ]),
  ).toBeUndefined();
  const prompt = checksPrompt([{ ...check, status: 'failed', new_failures: ['math › adds'] }]);
  expect(prompt).toMatch(/only with your change:\n<tests-\w+>\nmath › adds\n<\/tests-/);
  expect(prompt).toMatch(/without your change:\n<output-\w+>\nbefore/);
});

test.for([
  [undefined, true],
  ['first_code', true],
  ['presentation', false],
  ['configuration', false],
  ['no_test_check', false],
  ['not_checked', false],
] as const)('a fix without a test and with the cause %s gets a turn: %s', ([cause, hasTurn]) => {
  const prompt = proofPrompt({
    verdict: 'no_test',
    cause,
    kind: 'fix',
    is_kind_claimed: false,
    tests: [],
    weakened: [],
  });
  expect(prompt !== undefined).toBe(hasTurn);
});

test.for([
  ['other', 'no_test', false, true],
  ['refactoring', 'no_test', false, true],
  ['refactoring', 'no_test', true, false],
  ['feature', 'proven', false, false],
] as const)(
  'a change (%s, %s) with a missed block (moved: %s) gets a turn that names it: %s',
  ([kind, verdict, isMoved, hasTurn]) => {
    const blocks = [{ path: 'cart.js', line: 2, end_line: 4, lines: 3, code: 'retry()', is_moved: isMoved }];
    const coverage = { lines: 4, run: 1, blocks, unknown: [] };
    const prompt = proofPrompt({ verdict, kind, is_kind_claimed: false, tests: [], weakened: [], coverage });
    expect(prompt?.includes('cart.js:2')).toBe(hasTurn || undefined);
  },
);

test.for([
  ['unknown', 'failed', false],
  ['unknown', 'failed_before', true],
  ['no_test', 'failed', true],
] as const)('a fix (%s) whose check has %s is asked for a test: %s', ([verdict, status, hasTurn]) => {
  const prompt = proofPrompt({ verdict, kind: 'fix', is_kind_claimed: false, tests: [], weakened: [] }, [
    { status },
  ]);
  expect(prompt !== undefined).toBe(hasTurn);
});
