import { expect, test } from 'vitest';
import { quoteFailure } from './quote-failure.ts';

test.each([
  ['    with raises(AssertionError):\n>       assert f(3) == 6\nE       assert 5 == 6', 'assert 5 == 6'],
  [
    '    a_test.go:9: \n\tError Trace:\ta_test.go:9\n\tError:  \tNot equal: \n\texpected: 6\n\tactual  : 5',
    'Error: Not equal: expected: 6 actual : 5',
  ],
  ['Error: the cache is cold\nTypeError: total is not a function', 'TypeError: total is not a function'],
  ['Error: the cache is cold\n    expected = 6\nFAILED', undefined],
  [`Error: ${'x'.repeat(300)}`, `Error: ${'x'.repeat(192)}…`],
])('the error %j is quoted as %j', (error, quote) => {
  expect(quoteFailure(error, '  Error: the cache is cold\n1 passed')).toBe(quote);
});
