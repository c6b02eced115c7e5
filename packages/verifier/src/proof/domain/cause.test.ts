import { expect, test } from 'vitest';
import { findProofCause, type ProofFacts } from './cause.ts';

const check = (run: string) => ({ name: run, run, isGuessed: false, reports: [] });
const changing = (...paths: string[]) =>
  ({ change: { product: paths.map((path) => ({ path, before: 'a', after: 'b' })) } }) as Partial<ProofFacts>;
const unchecked = (name: string, cause: 'preparation' | 'program' | 'uncovered') => ({
  results: [{ name, status: 'could_not_run', cause, exit_code: 1, output: '' } as const],
});

test.each<[string, Partial<ProofFacts>, string | undefined]>([
  ['ordinary code', {}, undefined],
  ['styles and a picture', changing('a.scss', 'logo.svg'), 'presentation'],
  ['styles and code', changing('a.css', 'a.js'), undefined],
  ['a dependency with a setting', changing('package.json', 'tsconfig.json'), 'configuration'],
  ['data of the product', changing('prices.json'), undefined],
  ['code with the name of settings', changing('src/app.config.ts'), undefined],
  ['a workflow', changing('.gitea/workflows/ci.yml'), 'configuration'],
  ['a repository with only a linter', { checks: [check('eslint .')] }, 'no_test_check'],
  ['a failed install', unchecked('npm test', 'preparation'), 'not_checked'],
  ['a missing linter', unchecked('eslint .', 'program'), undefined],
  ['a project without a check', unchecked('api', 'uncovered'), 'not_checked'],
  ['the first code', { isFirst: true }, 'first_code'],
])('a fix without a test: %s', (_, facts, expected) => {
  const usual = {
    ...changing('a.js'),
    checks: [check('npm test'), check('eslint .')],
    results: [],
    isFirst: false,
  };
  const cause = findProofCause({ verdict: 'no_test' }, { ...usual, ...facts } as ProofFacts);
  expect(cause).toBe(expected);
});
