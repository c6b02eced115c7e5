import { expect, test } from 'vitest';
import { FEEDBACK_CHARACTERS_MAX, feedbackOf, MENTION_CHARACTERS_MAX, type Remark } from './feedback.ts';
import { longRemarkComment } from './long-remark.ts';

const remark = (body: string): Remark => ({
  kind: 'review',
  id: 7,
  author: 'dev',
  body,
  path: null,
  line: null,
  createdAt: '2026-01-01T10:20:30.000Z',
});
const spaces = (count: number) => ' '.repeat(count);

test.each([
  { name: 'feedback at the limit', body: spaces(FEEDBACK_CHARACTERS_MAX), isFeedback: true, is: undefined },
  { name: 'longer feedback', body: spaces(FEEDBACK_CHARACTERS_MAX + 1), isFeedback: true, is: 'Shortened' },
  { name: 'a long text without a mention', body: spaces(2 * MENTION_CHARACTERS_MAX), is: undefined },
  { name: 'a late mention', body: `${spaces(MENTION_CHARACTERS_MAX)}@Whoosh`, is: 'Not read' },
  {
    name: 'a mention across the limit',
    body: `${spaces(MENTION_CHARACTERS_MAX - 6)}@whoosh`,
    is: 'Not read',
  },
  { name: 'an early quote', body: `> @whoosh${spaces(MENTION_CHARACTERS_MAX)}`, is: undefined },
])('$name gets the notice $is', ({ body, isFeedback = false, is }) => {
  const comment = longRemarkComment(remark(body), { isFeedback, names: ['whoosh'] });
  expect(comment?.body.split('**')[1]).toBe(is);
});

test('the agent gets the beginning and the end of a long text, and whole characters', () => {
  const { body } = feedbackOf(remark(`Log:${'🙂'.repeat(FEEDBACK_CHARACTERS_MAX)}@whoosh fix it`));
  expect(body).toMatch(/^Log:.*left out.*@whoosh fix it$/s);
  expect([body.length <= FEEDBACK_CHARACTERS_MAX, body.isWellFormed()]).toEqual([true, true]);
});
