import { expect, test } from 'vitest';
import { setupEvidence } from './setup-evidence.ts';

const ALL = { run: 1, found: 1 };
const VERDICT = {
  problems: [],
  warnings: [],
  isWeak: false,
  steps: [],
  checks: [],
  reach: { tests: ALL, files: ALL, unrunFiles: [] },
};
const PLAN = { checks: [], install: { run: 'fetch', key: [], isGuessed: false }, secrets: [] };
const check = (run: string, more = {}) => ({ name: run, run, reports: [], isGuessed: false, ...more });

test('a removed or narrowed check gets a warning, and counts as weakened unless it was guessed', () => {
  const before = [check('kept'), check('lint'), check('unit'), check('guess', { isGuessed: true })];
  const after = [check('kept'), check('unit', { paths: ['web/**'] })];
  const { notices, proof } = setupEvidence({ ...PLAN, checks: before }, { ...PLAN, checks: after }, VERDICT);
  expect(proof.weakened).toEqual([
    'The check `lint` is removed or replaced.',
    'The check `unit` now runs only for `web/**`.',
  ]);
  expect(notices).toEqual([...proof.weakened, 'The detected check `guess` is removed or replaced.']);
});

test('secrets get a warning only with an install', () => {
  const plan = { ...PLAN, secrets: ['TOKEN'] };
  expect(setupEvidence(PLAN, plan, VERDICT).notices).toEqual([
    expect.stringContaining('`install` gets the secrets `TOKEN`'),
  ]);
  expect(setupEvidence(PLAN, { ...plan, install: undefined }, VERDICT).notices).toEqual([]);
});
