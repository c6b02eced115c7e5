import { expect, test } from 'vitest';
import { mayRepair, requestStep } from './correction.ts';

test('checks get one repair for each commit, and two until a person asks for something', () => {
  const repairs = ['a', 'b'].map((head) => ({ id: `checks:${head}`, corrects: 'checks' }) as const);
  const asked = [...repairs, { id: 'request:review:1', corrects: 'request' } as const];
  expect([mayRepair('checks', 'c', repairs), mayRepair('checks', 'b', asked)]).toEqual([false, false]);
  expect([mayRepair('conflict', 'b', repairs), mayRepair('checks', 'c', asked)]).toEqual([true, true]);
});

test('a review becomes one step with its comments on lines and their files', () => {
  const review = {
    kind: 'review',
    sourceId: '1',
    author: 'dev',
    body: '> Old.\n\n@whoosh Rename `add`',
    path: null,
    line: null,
    createdAt: '',
  } as const;
  const file = { id: 'f', name: 'a.png', bytes: 1 };
  const line = {
    ...review,
    kind: 'line_comment',
    body: 'Here.',
    path: 'a.js',
    line: 3,
    attachments: [file],
  } as const;
  expect(requestStep(9, [review, line])).toMatchObject({
    title: 'Feedback: Rename `add`',
    description: expect.stringContaining('`dev` writes on `a.js:3`:\n\nHere.'),
    correction: { by: 'dev', sources: ['review:1', 'line_comment:1'], files: [file] },
  });
});
