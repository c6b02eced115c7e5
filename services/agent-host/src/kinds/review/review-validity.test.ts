import { type work } from '@whoosh/contracts';
import { expect, test } from 'vitest';
import { isReviewValid } from './review-validity.ts';

const check = { name: 'test', status: 'passed', exit_code: 0, output: '' } as const;
const proof = { verdict: 'proven', kind: 'fix', is_kind_claimed: false, tests: ['a'], weakened: [] };
const RESULT = { outcome: 'done', head: 'a', checks: [check], proof };

test.each<[string, object, number, boolean]>([
  ['is as expected', {}, 0, true],
  ['has another commit', { head: 'b' }, 0, false],
  ['has read further feedback', {}, 1, false],
  ['is a question', { outcome: 'question' }, 0, false],
  ['has pictures', { preview: { commit: 'a', pages: [] } }, 0, false],
  ['fails a check', { checks: [{ ...check, status: 'failed' }] }, 0, false],
  ['weakens a test', { proof: { ...proof, weakened: ['b'] } }, 0, false],
  ['changes an expectation', { proof: { ...proof, expectations: { count: 1 } } }, 0, false],
  ['removes a test with its code', { proof: { ...proof, removed: ['b'] } }, 0, false],
  ['has a block that no test runs', { proof: { ...proof, coverage: { blocks: [{}] } } }, 0, false],
  [
    'has only moved such a block',
    { proof: { ...proof, coverage: { blocks: [{ is_moved: true }] } } },
    0,
    true,
  ],
  ['is a fix without proof', { proof: { ...proof, verdict: 'passes_without' } }, 0, false],
  ['is a feature without proof', { proof: { ...proof, verdict: 'unknown', kind: 'feature' } }, 0, true],
  ['declines a finding', { answers: [{ feedback: 9_001, answer: 'declined', text: '' }] }, 0, false],
])('an early review of a result that %s', (_, changed, feedback, isValid) => {
  const result = { ...RESULT, ...changed } as unknown as work.RoundRecord;
  expect(isReviewValid({ head: 'a', feedback: 0 }, result, feedback)).toBe(isValid);
});
