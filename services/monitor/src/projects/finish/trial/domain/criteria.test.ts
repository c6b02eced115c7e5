import { criterionView, stepView } from '@whoosh/contracts/testing';
import { expect, test } from 'vitest';
import { withOpenGaps } from './criteria.ts';

test.each([
  ['in_work', 'unknown'],
  ['merged', 'passed'],
] as const)('with a gap that is %s, its criterion is %s', (status, expected) => {
  const tested = ['C1', 'C2'].map((id) => criterionView(id, { status: 'passed' }));
  const steps = [stepView(1, { criteria: ['C2'] }), stepView(2, { kind: 'gap', status, criteria: ['C1'] })];
  expect(withOpenGaps(tested, steps).map((one) => one.status)).toEqual([expected, 'passed']);
});
