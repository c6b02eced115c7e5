import { expect, test } from 'vitest';
import { findFaults } from './judge.ts';

test.each([
  [-5, -7, ['a negative figure for delay']],
  [5, -7, ['a negative figure for delay']],
  [5, 7, []],
])('the faults of %i ms beside a baseline of %i ms', (figure, bare, faults) => {
  const line = { what: 'delay', figure, baseline: { what: 'bare', figure: bare }, aim: { ratioMax: 1.5 } };
  expect(findFaults({ lines: [line], figures: {}, baseline: {} })).toEqual(faults);
});
