import { expect, test } from 'vitest';
import { type UserComment } from '../../../conversation/domain/user-comment.ts';
import { asksToAdopt, describeEdit } from './brief-edit.ts';
import {
  judgeReviewItem,
  type OpenReviewItem,
  REVIEW_ITEM_CHARACTERS_MAX,
  reviewItemBody,
  reviewItemsForCouncil,
} from './review-item.ts';
import { isReplyTo } from './question.ts';

const names = ['whoosh'];
const userCommentOf = (more: Partial<UserComment>): UserComment => ({
  kind: 'comment',
  id: 10,
  entry: 10,
  number: 1,
  author: { id: 1, login: 'dev' },
  isOwn: false,
  body: 'Use SQLite.',
  path: null,
  line: null,
  thread: '#1',
  createdAt: 5_000,
  updatedAt: 5_000,
  ...more,
});

test.each<[string, Partial<UserComment>, string, string]>([
  ['a requested change', {}, 'feedback', 'ignored'],
  ['a line comment', { kind: 'line_comment' }, 'feedback', 'ignored'],
  ['a request', { body: '@whoosh use SQLite' }, 'feedback', 'feedback'],
  ['requested changes', { kind: 'review', verdict: 'changes_requested' }, 'feedback', 'feedback'],
  ['praise', { body: 'Looks good, thanks!' }, 'thanks', 'ignored'],
  ['praise with a mention', { body: '@whoosh thanks' }, 'thanks', 'thanks'],
  ['an approval', { kind: 'review', verdict: 'approved', body: 'A sound plan.' }, 'thanks', 'ignored'],
  [
    'a request in an approval',
    { kind: 'review', verdict: 'approved', body: '@whoosh add a step' },
    'feedback',
    'feedback',
  ],
  ['a comment for a colleague', { body: '@ada what do you think?' }, 'ignored', 'ignored'],
  ['a quoted mention', { body: '> @whoosh use SQLite' }, 'ignored', 'ignored'],
])('%s is judged before and after the merge', (_, more, before, after) => {
  const judge = (until: number) =>
    judgeReviewItem(userCommentOf(more), { names, until, isCouncilRunning: false }, undefined);
  expect([judge(Infinity), judge(5_000)]).toEqual([before, after]);
});

test('an edit of a point counts only while a council runs', () => {
  const judge = (isCouncilRunning: boolean) =>
    judgeReviewItem(
      userCommentOf({}),
      { names, until: Infinity, isCouncilRunning },
      { sha256: '', versions: 1 },
    );
  expect([judge(true), judge(false)]).toEqual(['feedback', 'ignored']);
});

test('when the points are too many for one council, it gets the new ones first', () => {
  const body = reviewItemBody(`${'a'.repeat(100_000)}\0 the end`);
  expect(body.length).toBeLessThanOrEqual(REVIEW_ITEM_CHARACTERS_MAX);
  expect(body).toMatch(/left out[^\0]* the end$/);
  const point = { kind: 'comment', author: 'dev', body, path: null, line: null, number: 1 } as const;
  const open: OpenReviewItem[] = Array.from({ length: 20 }, (_, at) => ({ ...point, point: at + 1 }));
  expect(reviewItemsForCouncil(open, 10).map((each) => each.point)).toEqual([
    1, 2, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20,
  ]);
});

test.each<[string, number | null, Partial<UserComment>, boolean]>([
  ['a later comment', 9, {}, true],
  ['a thumb', 9, { body: '👍' }, true],
  ['a comment from the same second before it', 10, {}, false],
  ['a comment for a colleague', 9, { body: '@ada can you decide?' }, false],
  ['a later time, without a known comment', null, { createdAt: 6_000 }, true],
  ['an earlier time, without a known comment', null, {}, false],
])('whether %s replies to the question', (_, afterComment, more, isReply) => {
  const question = {
    text: '',
    proposal: '',
    state: 'open',
    answer_by: '',
    answer: null,
    askedAt: 5_500,
  } as const;
  expect(isReplyTo({ ...question, afterComment }, userCommentOf(more), { names, offsetMs: 0 })).toBe(isReply);
});

test.each([
  ['@whoosh adopt the new text', true],
  ['@Whoosh, please adopt it.', true],
  ['@whoosh adopt', true],
  ['@whoosh do not adopt the new text', false],
  ['@whoosh adopt PostgreSQL', false],
  ['@ada adopt the new text', false],
  ['Write `@whoosh adopt the new text`', false],
])('whether "%s" adopts an edit', (body, adopts) => {
  expect(asksToAdopt(body, names)).toBe(adopts);
});

test('an edit names its lines, and ticks, line ends or a new title are no point', () => {
  const before = { title: 'A', body: '- [ ] Count words.\n- Print one number.' };
  expect(
    describeEdit(before, { title: 'B', body: '- [x] Count  words.\r\n\r\n- Print one number.\r\n' }),
  ).toBeUndefined();
  expect(describeEdit(before, { ...before, body: '- [ ] Count words.\n- Print JSON.' })).toContain(
    'New lines:\n- Print JSON.\n\nRemoved lines:\n- Print one number.',
  );
});
