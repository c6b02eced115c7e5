import { expect, test } from 'vitest';
import { adoptedReviewItems, followedReviewItems, newestComments } from './accepted-comments.ts';

test('a declined point does not count, unless another member has followed it', () => {
  const answers = [
    [1, 'declined'],
    [1, 'changed'],
    [2, 'answered'],
    [2, 'declined'],
    [3, 'answered'],
  ] as const;
  expect(followedReviewItems(answers.map(([point, answer]) => ({ point, answer, text: '' })))).toEqual([
    1, 3,
  ]);
});

test('steps get the points of merged pull requests, and councils also those in review', () => {
  const states = ['merged', 'closed', 'open'] as const;
  const pulls = states.map((state, at) => ({ view: { state }, followed: [at + 1] }));
  expect([adoptedReviewItems(pulls, 'merged'), adoptedReviewItems(pulls, 'proposed')]).toEqual([[1], [1, 3]]);
});

test('the oldest comments give way', () => {
  const comments = ['a', 'b', 'c'].map((author) => ({ author, body: 'x'.repeat(10_000), path: null }));
  expect(newestComments(comments).map(({ author }) => author)).toEqual(['b', 'c']);
});
