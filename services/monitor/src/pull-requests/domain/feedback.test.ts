import { describe, expect, test } from 'vitest';
import { askedAt, lagOfGitea, isChangeRequest, mentions, type Remark } from './feedback.ts';

describe('a text speaks to WHOOSH', () => {
  test.each([
    { text: '@whoosh add a test', is: true },
    { text: 'Please, @WHOOSH: add a test', is: true },
    { text: 'Thanks, @whoosh-bot.', is: true },
    { text: '> @whoosh add a test\n\nI agree', is: false },
    { text: 'Write `@whoosh` to continue', is: false },
    { text: '```\n@whoosh\n```\nan example', is: false },
    { text: '```\n@whoosh without an end', is: false },
    { text: '    @whoosh in code', is: false },
    { text: '<!-- @whoosh -->', is: false },
    { text: 'mail me@whoosh', is: false },
    { text: '@whoosher is another user', is: false },
    { text: '```\nx\n```\n@whoosh after code', is: true },
    { text: '`` a ` @whoosh `` in code', is: false },
    { text: 'a ` alone, @whoosh', is: true },
    { text: '> a quote\n@whoosh directly below it', is: true },
    { text: '- a\n  - b\n    - @whoosh in a nested list', is: true },
    { text: '1. a\n   - ```\n     @whoosh\n     ```', is: false },
    { text: 'a ` alone\n\n@whoosh and a ` in the next paragraph', is: true },
    { text: '`<!--` is code, @whoosh', is: true },
  ])('$text: $is', ({ text, is }) => {
    expect(mentions(text, ['whoosh', 'whoosh-bot'])).toBe(is);
  });

  // Each of them would take minutes if the time grew with the square of the length.
  const LENGTH = 1_000_000;
  test.each([
    { name: 'backticks without an end', text: `${'`'.repeat(LENGTH)}${'a'.repeat(LENGTH)}` },
    { name: 'an open code block', text: '`'.repeat(LENGTH) },
    { name: 'many code blocks', text: '```\n~~~\n'.repeat(LENGTH / 8) },
    { name: 'marks of many lengths', text: Array.from({ length: 1_400 }, (_, n) => '`'.repeat(n)).join('a') },
    { name: 'a name of dots', text: `@${'.'.repeat(LENGTH)}a` },
    { name: 'dots and letters', text: `@${'.a'.repeat(LENGTH / 2)}` },
    { name: 'open comments', text: '<!--'.repeat(LENGTH / 4) },
    { name: 'brackets', text: '['.repeat(LENGTH) },
    { name: 'nested lists', text: '- '.repeat(LENGTH / 2) },
    { name: 'stars', text: '*a'.repeat(LENGTH / 2) },
    { name: 'many mentions', text: '@'.repeat(LENGTH) },
    { name: 'spaces', text: `${' '.repeat(LENGTH)}a` },
  ])('reads a hostile text: $name', ({ text }) => {
    expect(mentions(text, ['whoosh'])).toBe(false);
  });
});

test.each([
  { verdict: 'changes_requested', body: 'No.', is: true },
  { verdict: 'commented', body: '@whoosh rename it', is: true },
  { verdict: 'commented', body: 'Nice.', is: false },
  { verdict: 'approved', body: '@whoosh thanks', is: false },
] as const)('a review $verdict with "$body" requests a change: $is', ({ verdict, body, is }) => {
  expect(isChangeRequest(verdict, [{ body } as Remark], ['whoosh'])).toBe(is);
});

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

test.each([
  ['is behind', 1_000_000, 60_000],
  ['agrees, as far as whole seconds tell', 1_058_500, 0],
  ['is ahead', 1_120_000, 0],
  ['is unknown', undefined, 0],
])("the lag of Gitea's clock when it %s", (_name, giteaTime, lagMs) => {
  expect(lagOfGitea(giteaTime, 1_060_000)).toBe(lagMs);
});
