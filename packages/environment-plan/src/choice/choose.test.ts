import { expect, test } from 'vitest';
import { NPM_PROJECT, planOf } from '../testing/plan-of.ts';
import { chooseByRuns, chooseWithoutRuns, mayMissTests, type Score } from './choose.ts';

const score = (passed: number, failed = 0, more: Partial<Score> = {}): Score => ({
  passed,
  failed,
  isUncounted: false,
  isBlocked: passed === 0,
  hasSkipped: false,
  uncovered: 0,
  finding: '',
  ...more,
});
const GUESS = { uses: 'guess', reason: 'guess_passes' } as const;
const WORKFLOW = { uses: 'workflow', reason: 'guess_incomplete' } as const;
const guess = planOf(NPM_PROJECT);
const pair = (more: Partial<typeof guess>) => ({ guess, translation: { ...guess, ...more }, leftOut: [] });

test('only a translation that differs needs runs, and only in isolation', () => {
  expect(chooseWithoutRuns({ ...pair({}), translation: undefined }, true).reason).toBe('no_translation');
  expect(chooseWithoutRuns(pair({ sources: [], recognised: [] }), true).reason).toBe('same');
  expect(chooseWithoutRuns(pair({ env: { A: '1' } }), false).reason).toBe('not_isolated');
  expect(chooseWithoutRuns(pair({ env: { A: '1' } }), true).reason).toBe('undecided');
});

test('the translation is tried only when the guess may miss tests', () => {
  expect(mayMissTests(pair({}), score(9))).toBe(false);
  expect(mayMissTests(pair({ checks: [...guess.checks, ...guess.checks] }), score(9))).toBe(true);
  for (const each of [
    score(0),
    score(9, 1),
    score(9, 0, { hasSkipped: true }),
    score(9, 0, { uncovered: 1 }),
  ])
    expect(mayMissTests(pair({}), each)).toBe(true);
});

test.each([
  ['both skip the same tests', 'guess_passes', score(9), score(9)],
  ['the translation runs the skipped tests', 'guess_incomplete', score(5), score(9)],
  ['the guess runs nothing on a red base', 'guess_incomplete', score(0, 1), score(8, 1)],
  ['a script without numbers passes', 'guess_incomplete', score(5, 4), score(1, 0, { isUncounted: true })],
  ['a guessed check has no verdict', 'guess_incomplete', score(9, 1, { isBlocked: true }), score(8)],
  ['only the translation has a failure', 'translation_fails', score(5), score(8, 1)],
  ['both fail alike', 'translation_fails', score(8, 1), score(8, 1)],
  ['the translation runs fewer tests', 'translation_not_better', score(8, 1), score(3)],
])('when %s, the first choice is %s', (_, reason, one, other) => {
  expect(chooseByRuns(one, other, undefined)).toMatchObject({ choice: { reason }, isFinal: true });
});

test.each([
  [GUESS, score(8, 1), score(9, 1)],
  [GUESS, score(8, 1), score(8)],
  [GUESS, score(0, 1), score(0, 1)],
  [WORKFLOW, score(5), score(8, 1)],
  [WORKFLOW, score(0, 1), score(0, 1)],
])('a red base keeps the choice %j', (before, one, other) => {
  expect(chooseByRuns(one, other, before).choice).toBe(before);
});

test('tests that newly need the workflow end the guess', () => {
  expect(chooseByRuns(score(9, 2), score(11), GUESS).choice.uses).toBe('workflow');
});

test('a fallback counts for one commit when nothing passes, or when the translation has worked before', () => {
  const fallback = { choice: { reason: 'translation_fails' }, isFinal: false };
  expect(chooseByRuns(score(0, 1), score(0, 1), undefined)).toMatchObject(fallback);
  expect(chooseByRuns(score(5), score(0, 1), WORKFLOW)).toMatchObject(fallback);
});

test.each([
  ['workflow', score(9), score(9)],
  ['workflow', score(8, 1), score(8, 1)],
  ['guess', score(9), score(8)],
  ['guess', score(9), score(9, 1)],
  ['guess', score(0, 1), score(0, 1)],
])('extra checks decide only a tie: %s', (uses, one, other) => {
  expect(chooseByRuns(one, other, GUESS, true).choice.uses).toBe(uses);
});
