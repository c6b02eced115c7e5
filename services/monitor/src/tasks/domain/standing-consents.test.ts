import { expect, test } from 'vitest';
import { standingConsents } from './standing-consents.ts';

test('the consent of an earlier release holds for each file until it is weakened again', () => {
  const stored = [{ by: 'ada', paths: ['a.py', 'b.py'] }];
  const again = { at: 5, proof: { weakened_again: { files: ['a.py'], tests: [] } } };
  expect(standingConsents(stored, [{ at: 5, proof: {} }])).toEqual(stored);
  expect(standingConsents(stored, [again, { at: 6, proof: {} }])).toEqual([{ by: 'ada', paths: ['b.py'] }]);
});
