import { expect, test } from 'vitest';
import { askedAt } from './feedback.ts';

test.each([
  { name: 'a question', outcomes: ['done', 'question'], answer: undefined, expected: 2 },
  { name: 'a question about a point of feedback', outcomes: ['done'], answer: 'question', expected: 1 },
  {
    name: 'such a question before a review',
    outcomes: ['done', 'approved'],
    answer: 'question',
    expected: 1,
  },
  { name: 'a finished point', outcomes: ['done'], answer: 'fixed', expected: undefined },
  {
    name: 'a question before a later result',
    outcomes: ['question', 'done'],
    answer: undefined,
    expected: undefined,
  },
  { name: 'no result', outcomes: [], answer: undefined, expected: undefined },
] as const)('the time of the open question after $name: $expected', ({ outcomes, answer, expected }) => {
  const answers = answer === undefined ? [] : [{ feedback: 1, answer, text: '' }];
  const results = outcomes.map((outcome, index) => ({
    outcome,
    answers: outcome === 'done' ? answers : [],
    at: index + 1,
  }));
  expect(askedAt(results)).toBe(expected);
});
