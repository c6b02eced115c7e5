import { expect, test } from 'vitest';
import * as sentences from './sentences.ts';

test.each([
  ['✅ **Settled.**\n\nReview #2.', { code: 'settled' }],
  ['**Queued**, position 2: all slots are taken. The work starts by itself.', { code: 'queued' }],
  ['This task is no longer queued.', { code: 'unqueued' }],
  ['**`pi` takes this issue.**', { code: 'seated', afterwards: '**`pi` was chosen for this issue.**' }],
  [
    '**`pi` works on this pull request.** Its reviewer is `qwen`.',
    { code: 'seated', afterwards: '**`pi` has worked on this pull request.** Its reviewer is `qwen`.' },
  ],
  ['**Team failed**: no agent.', undefined],
])('a stored comment %j has the notice %j', (body, notice) =>
  expect(sentences.noticeOf(body)).toEqual(notice),
);

test('a stored conflict names its base, unless the merge queue has found it', () => {
  const [head, base] = ['a'.repeat(40), 'b'.repeat(40)];
  const text = (tip: string) =>
    `The branch (${head}) has conflicts with main${tip}. Merge main and resolve them.`;
  expect([text(` (${base})`), text('')].map(sentences.conflictBaseOf)).toEqual([base, undefined]);
});
