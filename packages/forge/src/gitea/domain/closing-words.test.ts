import { expect, test } from 'vitest';
import { closedIssues } from './closing-words.ts';

test.each([
  { title: 'Fixes #7', body: '', closes: [7] },
  { title: 'Retry', body: 'This one\ncloses: #7.', closes: [7] },
  { title: 'Retry', body: 'For #7, closes #70', closes: [70] },
  { title: 'Retry', body: 'Fixes #7, closes #8. Fixes #7', closes: [7, 8] },
  { title: 'Prefixes #7', body: '', closes: [] },
])('"$title" with the text "$body" closes $closes', ({ title, body, closes }) => {
  expect(closedIssues(title, body)).toEqual(closes);
});
