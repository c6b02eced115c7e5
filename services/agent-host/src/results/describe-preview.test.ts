import { previews } from '@whoosh/contracts';
import { expect, test } from 'vitest';
import { describePreview } from './describe-preview.ts';

test('whatever an agent names and a page prints, the preview fits its contract and says what is missing', () => {
  const errors = Array.from({ length: 30 }, (_, index) => `${index} ${'x'.repeat(900)}`);
  const shot = { path: '/1', device: 'desktop', status: 500, errors, blocked: errors } as const;
  const commit = 'a'.repeat(40);
  const problem = { text: errors.join(), output: errors.join() };
  const named = ['cart', '/\\host', '/1', '/1', '/2', '/3', '/4', '/5'];
  const preview = previews.Preview.parse(
    describePreview(named, { commit, shots: [shot] }, { commit, shots: [], problem }),
  );
  expect(preview.left_out).toEqual(['cart', '/\\host', '/5']);
  expect(preview.pages[0]?.after.problem).toContain('500');
  expect(preview.pages[0]?.errors.at(-1)).toBe('… and 21 more');
});
