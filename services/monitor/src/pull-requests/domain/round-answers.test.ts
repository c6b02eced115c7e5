import { type work } from '@whoosh/contracts';
import { expect, test } from 'vitest';
import { isAskedFor } from './draft.ts';
import { type AnsweredFeedback, answerList } from './pull-request-text.ts';
import { answeredReviewItems, replyTexts } from './review-replies.ts';
import {
  type AnswerFacts,
  isAnsweredInReview,
  isSilentReview,
  resultsToShow,
  roundAnswer,
} from './round-answers.ts';

type Result = AnswerFacts['results'][number];
const NOTHING = { notices: [], checks: [], recognised: [], findings: [], answers: [], title: null };
const FIRST: Result = {
  ...NOTHING,
  round: 1,
  outcome: 'done',
  agent: 'pi',
  head: 'a',
  summary: 'Done.',
  at: 5_000,
};
const point = (kind: work.Feedback['kind'], author: string | null, body = 'A prompt.'): AnsweredFeedback => ({
  number: 1,
  kind,
  author,
  body,
  path: null,
  line: null,
  created_at: new Date(0).toISOString(),
});
const answers = (answer: work.Answer['answer']): work.Answer[] => [{ feedback: 1, answer, text: 'So.' }];

test.each([
  ['done approved', false, 2],
  ['done approved', true, 0],
  ['done changes_requested done', true, 2],
  ['done no_change', true, 2],
  ['done question', true, 2],
])('of %s, while waiting is %s, %i are shown', (outcomes, isWaiting, count) => {
  const results = outcomes.split(' ').map((outcome) => ({ outcome: outcome as Result['outcome'] }));
  expect(resultsToShow(results, isWaiting)).toHaveLength(count);
});

test('only an approval without findings is silent', () => {
  const findings = [{ path: null, line: null, blocking: false, text: 'Shorter?' }];
  expect(isSilentReview({ outcome: 'approved', findings: [] })).toBe(true);
  expect(isSilentReview({ outcome: 'approved', findings })).toBe(false);
  expect(isSilentReview({ outcome: 'changes_requested', findings: [] })).toBe(false);
});

test.each<[string, Partial<Result>, AnsweredFeedback, number | undefined, [boolean, boolean]]>([
  ['a repair of CI is silent', { answers: answers('fixed') }, point('checks', null), 0, [false, false]],
  [
    'so is a round after an amendment',
    { answers: answers('declined') },
    point('comment', null),
    0,
    [false, false],
  ],
  ['a warning is kept', { notices: ['Resolved a conflict.'] }, point('conflict', null), 0, [true, false]],
  ['so is a failure that stays', { answers: answers('declined') }, point('checks', null), 0, [true, false]],
  ['a question needs a person', { answers: answers('question') }, point('comment', null), 0, [true, true]],
  ['a new comment gets an answer', {}, point('comment', 'ada'), 0, [true, true]],
  ['an old one does not', {}, point('comment', 'ada'), 1, [false, false]],
])('%s', (_, more, feedback, readyFeedback, expected) => {
  const result = { ...FIRST, round: 2, ...more };
  const facts = {
    results: [FIRST, result],
    feedback: [feedback],
    readyFeedback,
    problems: [],
    isStep: false,
  };
  const { text, isAwaited } = roundAnswer(result, facts);
  expect([text !== '', isAwaited]).toEqual(expected);
  expect(text).not.toContain('A prompt');
});

test('of its own feedback, WHOOSH quotes only what is written for people', () => {
  const own = point('comment', null, 'Test each place.');
  expect(answerList(answers('fixed'), [own])).toBe('');
  expect(answerList(answers('fixed'), [{ ...own, isForPeople: true }])).toBe(
    '- **Fixed** “Test each place.”: So.',
  );
});

test('a reply quotes only the words of the person', () => {
  const body =
    '> An agent wrote before:\n> **Optional**\n> \n> Shorter?\n\n> Shorter?\n\nYes.\n\n[This is about the line: "a"]';
  const answered = answeredReviewItems(answers('fixed'), [], [point('line_comment', 'ada', body)]);
  expect(replyTexts(answered, [], { agent: 'pi', head: null }, 'Done.').body).toBe(
    'Done.\n\n> Yes.\n\n**Fixed**\n\nSo.',
  );
});

test.each([
  ['no_change', 'line_comment', true, true],
  ['question', 'line_comment', false, true],
  ['question', 'line_comment', true, false],
  ['failed', 'line_comment', false, true],
  ['no_change', 'comment', false, false],
] as const)('%s about a %s, as a step: %s, needs no comment: %s', (outcome, kind, isStep, expected) => {
  expect(isAnsweredInReview({ outcome, answers: answers('declined') }, [point(kind, 'ada')], isStep)).toBe(
    expected,
  );
});

test('the title stays only while all new feedback is from people', () => {
  const [person, own] = [{ author: 'ada' }, { author: null }];
  expect([[person], [person, own], []].map(isAskedFor)).toEqual([true, false, false]);
});
