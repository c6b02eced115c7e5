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

const SHOT = { path: '/orders' as const, device: 'desktop' as const, status: 200, errors: [], blocked: [] };
const pageOf = (shot: object) =>
  describePreview(['/orders'], { commit: 'a'.repeat(40), shots: [{ ...SHOT, ...shot }] }).pages[0];

test.for([
  [{ address: '/login?next=%2Forders' }, 'It redirects to `/login`.'],
  [{ address: '/orders#/login' }, 'It redirects to `/orders#/login`.'],
  [{ address: '/gone', status: 404 }, 'It redirects to `/gone`. The page does not exist (404).'],
  [{ shows: 'build_error' }, 'The page shows an error of the build.'],
  [{ shows: 'nothing' }, 'The page is empty.'],
  [{ address: '/orders/?page=1#top' }, undefined],
  [{ address: '/orders#/' }, undefined],
] as const)('%j is the problem %s', ([shot, problem]) => {
  expect(pageOf(shot)?.after.problem).toBe(problem);
});

test('an error counts as one of the product, unless a blocked script can explain it', () => {
  const [missing, own] = ['Uncaught ReferenceError: bootstrap is not defined', 'The total is negative'];
  expect(pageOf({ errors: [missing, own], lacksCode: true })).toMatchObject({
    errors: [own],
    errors_of_blocking: [missing],
  });
  expect(pageOf({ errors: [missing], blocked: ['images.example'] })?.errors).toEqual([missing]);
});
