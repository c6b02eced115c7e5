import { expect, test } from 'vitest';
import { checkDetails } from './checks-text.ts';
import { CELL, PLAIN } from './inline-text.ts';
import { judgeChecks, judgeProof } from './verdicts.ts';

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
  expect(judgeChecks(checks, PLAIN)).toEqual({
    state: 'success',
    lines: ['Not needed for the changed files: api'],
  });
  expect(checkDetails(checks)).toBe('');
});

test('the failure without the change stays text in its cell', () => {
  const found = { verdict: 'proven', kind: 'fix', is_kind_claimed: false } as const;
  const { lines } = judgeProof({ ...found, tests: ['adds'], weakened: [], failure: 'a | <b> [x](y)' }, CELL);
  expect(lines).toEqual([
    '**Fails before and passes now:** `adds`',
    'Without the change: `a \\| <b> [x](y)`',
  ]);
});
