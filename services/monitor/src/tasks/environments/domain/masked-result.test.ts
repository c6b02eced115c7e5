import { expect, test } from 'vitest';
import { maskedResult } from './masked-result.ts';

test('a secret of the repository is masked in the output of an acceptance test', () => {
  const lists = { recognised: [], steps: [], checks: [], notices: [], proposed_file: null };
  const acceptance = [{ criterion: 'C1', status: 'failed', output: 'login with hunter-of-tokens' } as const];
  const report = { branch: 'main', commit: 'a', has_rules_file: true, ...lists, acceptance };
  const masked = maskedResult({ reason: null, report }, ['hunter-of-tokens']).report?.acceptance;
  expect(masked?.[0]?.output).toMatch(/^login with (?!hunter)/);
});
