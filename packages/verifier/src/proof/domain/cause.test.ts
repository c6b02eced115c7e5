import { expect, test } from 'vitest';
import { findProofCause, type ProofFacts } from './cause.ts';
import { proofPrompt } from '../../../../../services/agent-host/src/prompts/proof.ts';

const check = (run: string) => ({ name: run, run, isGuessed: false, reports: [] });
const changing = (...paths: string[]) =>
  ({ change: { product: paths.map((path) => ({ path, before: 'a', after: 'b' })) } }) as Partial<ProofFacts>;
const unchecked = (name: string, cause: 'preparation' | 'program' | 'uncovered') => ({
  results: [{ name, status: 'could_not_run', cause, exit_code: 1, output: '' } as const],
});

test.each<[string, Partial<ProofFacts>, string | undefined, boolean]>([
  ['ordinary code', {}, undefined, true],
  ['styles and a picture', changing('a.scss', 'logo.svg'), 'presentation', false],
  ['styles and code', changing('a.css', 'a.js'), undefined, true],
  ['a workflow', changing('.gitea/workflows/ci.yml'), 'configuration', false],
  ['a repository with only a linter', { checks: [check('eslint .')] }, 'no_test_check', false],
  ['a failed install', unchecked('npm test', 'preparation'), 'not_checked', false],
  ['a missing linter', unchecked('eslint .', 'program'), undefined, true],
  ['a project without a check', unchecked('api', 'uncovered'), 'not_checked', false],
  ['the first code', { isFirst: true }, 'first_code', true],
])('a fix without a test: %s', (_, facts, expected, hasTurn) => {
  const usual = {
    ...changing('a.js'),
    checks: [check('npm test'), check('eslint .')],
    results: [],
    isFirst: false,
  };
  const cause = findProofCause({ verdict: 'no_test' }, { ...usual, ...facts } as ProofFacts);
  const prompt = proofPrompt({
    verdict: 'no_test',
    cause,
    kind: 'fix',
    is_kind_claimed: false,
    tests: [],
    weakened: [],
  });
  expect([cause, prompt !== undefined]).toEqual([expected, hasTurn]);
});
