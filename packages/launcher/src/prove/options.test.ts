import { expect, test } from 'vitest';
import { checkOptions } from './options.ts';

test.each<readonly [object, string]>([
  ...['0', '-1', '2.5', 'main', '', '1001'].map((last) => [{ last }, 'a number from 1 to 1000'] as const),
  [{ last: '3', base: 'main' }, '--base is for a single change'],
  [{ kind: 'tooling' }, 'Only its files'],
  [{ kind: 'constructor' }, 'must be fix, feature'],
])('the options %j are refused', (options, message) => {
  expect(() => checkOptions({ args: [], ...options })).toThrow(message);
});
