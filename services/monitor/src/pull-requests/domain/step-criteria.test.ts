import { type acceptance } from '@whoosh/contracts';
import { PLAIN } from '@whoosh/pull-request-text';
import { expect, test } from 'vitest';
import { criteriaDetails, feedbackOfCriteria } from './criteria-text.ts';
import { type StepCriteria } from './evidence.ts';
import { CHECKS_CHARACTERS_MAX } from './repair-limits.ts';
import { criteriaReasons, criteriaVerdict } from './step-criteria.ts';

const resultsOf = (...all: acceptance.CriterionResult['status'][]) =>
  all.map((status, index) => ({ criterion: `C${index + 1}`, status, output: '' }));
const STEP: StepCriteria = {
  count: 5,
  own: ['C1', 'C2'],
  required: ['C1', 'C3'],
  results: 'running',
  planFiles: [],
};

test.each<[Partial<StepCriteria>, string, string[]]>([
  [{ results: resultsOf('passed', 'failed', 'passed', 'could_not_run') }, 'success', []],
  [
    { results: resultsOf('failed', 'failed', 'failed') },
    'failure',
    [
      'criteria_failed: its criterion C1 fails',
      'criteria_failed: the criterion C3 passed before and fails now',
    ],
  ],
  [
    { results: resultsOf('could_not_run') },
    'failure',
    ['criteria_unknown: the criteria C1, C3 are not tested'],
  ],
  [{ results: 'missing' }, 'failure', ['criteria_unknown: the criteria C1, C3 are not tested']],
  [{ results: 'missing', required: [] }, 'pending', []],
  [{ results: 'running' }, 'pending', []],
  [
    { results: resultsOf('passed', 'passed', 'passed'), planFiles: ['a$&'] },
    'failure',
    ['plan_changed: it changes a plan, which no step may do: a$&'],
  ],
])('%j has the state %s', (change, state, reasons) => {
  const step = { ...STEP, ...change };
  const holds = criteriaReasons(step, PLAIN).map(({ cause, text }) => `${cause}: ${text}`);
  expect([criteriaVerdict(step, PLAIN)?.state, holds]).toEqual([state, reasons]);
});

test('the row counts all criteria of the plan, and names those of the step', () => {
  expect(
    criteriaVerdict({ ...STEP, results: resultsOf('passed', 'failed', 'passed') }, PLAIN)?.lines,
  ).toEqual([
    '2 of 5 criteria pass',
    'Of this step, passed: C1',
    'Of this step, open until other steps are in this branch: C2',
  ]);
});

test('the agent gets only failures that it does not know, in a text that every agent host passes on', () => {
  const results = Array.from({ length: 50 }, (_, index) => ({
    criterion: `C${index}`.padEnd(20, 'x'),
    status: 'failed' as const,
    output: 'fixes #1 '.repeat(222),
  }));
  const required = results.map(({ criterion }) => criterion);
  const step = { ...STEP, results, required };
  const feedback = (told: string[]) => feedbackOfCriteria(step, { head: 'a'.repeat(40), told }, '');
  expect(feedback(required)).toBeUndefined();
  expect(feedback(required.slice(1))?.body.length).toBeLessThan(CHECKS_CHARACTERS_MAX);
  expect(criteriaDetails(step)).toContain('fixes  #1');
});
