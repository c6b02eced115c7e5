import { expect, test } from 'vitest';
import { proofText } from './proof-text.ts';

test('a proven change that weakens a test has failed, as in Gitea', () => {
  const proof = { verdict: 'proven', kind: 'fix', is_kind_claimed: false, weakened: ['rounds up'] } as const;
  expect(proofText({ ...proof, weakened: [...proof.weakened] })).toMatch(/^failed: .*rounds up/);
});

test.each([
  ['no_test', 'documentation', false, 'needs none (only documentation); no test'],
  ['unknown', 'refactoring', true, 'needs none (only refactoring, says the agent); unknown'],
  ['no_test', 'fix', true, 'no test'],
  ['proven', 'tests', false, 'proven'],
] as const)('the verdict %s for the kind %s', (verdict, kind, isClaimed, text) => {
  expect(proofText({ verdict, kind, is_kind_claimed: isClaimed })).toBe(text);
});
