import { expect, test } from 'vitest';
import { checkDetails } from './checks-text.ts';
import { PLAIN } from './inline-text.ts';
import { judgeChecks } from './verdicts.ts';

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
