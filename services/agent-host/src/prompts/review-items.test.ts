import { type work } from '@whoosh/contracts';
import { expect, test } from 'vitest';
import { truncateText } from '../results/fit-submission.ts';
import { earlierReviewItemsPrompt, explainReviewItems, firstBatch } from './review-items.ts';

const point = (number: number, body: string, author: string | null = 'ada'): work.Feedback => ({
  number,
  kind: 'comment',
  author,
  body,
  path: null,
  line: null,
  created_at: '2026-01-01T00:00:00.000Z',
});

test.each([
  ['See point 2. Point 2 is done.', 'See point 2 (“Add a test.”). Point 2 is done.'],
  ['Points 1 and 2 are done.', 'Points 1 (“Rename it.”) and 2 (“Add a test.”) are done.'],
  ['`point 1`, point 7, point 1.5', '`point 1`, point 7, point 1.5'],
])('%j is shown as %j', (text, shown) => {
  expect(explainReviewItems(text, [point(1, '> Why?\n\nRename `it`.'), point(2, 'Add a test.')])).toBe(shown);
});

test("a number of a person's own list gets no quote", () => {
  expect(explainReviewItems('Point 1 is done.', [point(1, 'Please:\n1. a\n2. b')])).toBe('Point 1 is done.');
});

test('a prompt has as many points as fit, and at least one', () => {
  const points = [1, 2, 3].map((number) => point(number, 'x'.repeat(30_000)));
  expect(firstBatch(points)).toHaveLength(2);
  expect(firstBatch([point(1, 'x'.repeat(90_000)), point(2, 'x')])).toHaveLength(1);
});

test('a later round learns what people have asked for before, but not its own points twice', () => {
  const all = [point(1, 'Use a queue.'), point(2, 'CI failed.', null), point(3, 'Rename it.')];
  const [prompt = ''] = earlierReviewItemsPrompt(all, all.slice(2));
  expect(all.map(({ body }) => prompt.includes(body))).toEqual([true, false, false]);
  expect(earlierReviewItemsPrompt(all, all)).toEqual([]);
});

test('a truncated text says so, within its limit', () => {
  expect(truncateText('😀'.repeat(100), 100)).toBe('😀'.repeat(100));
  const text = truncateText('a'.repeat(2_000), 100);
  expect(text).toHaveLength(100);
  expect(text).toMatch(/\[Truncated: the text has 2,000 characters/);
});
