import { expect, test } from 'vitest';
import { readMinitest } from './output.ts';

test('a failed spec has no number in its name, so it stays known when a test is added above it', () => {
  const lines = [
    '  1) Failure:',
    'cart#test_0003_adds [test/cart_test.rb:11]:',
    '3 runs, 3 assertions, 1 failures, 0 errors, 0 skips',
  ];
  expect(readMinitest(lines)?.failures).toEqual([{ name: 'cart#adds' }]);
});
