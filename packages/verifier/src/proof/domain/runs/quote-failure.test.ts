import { expect, test } from 'vitest';
import { quoteFailure } from './quote-failure.ts';

test.each([
  ['    with raises(AssertionError):\n>       assert f(3) == 6\nE       assert 5 == 6', 'assert 5 == 6'],
  [
    '    a_test.go:9: \n\tError Trace:\ta_test.go:9\n\tError:  \tNot equal: \n\texpected: 6\n\tactual  : 5',
    'Error: Not equal: expected: 6 actual : 5',
  ],
  [
    'AssertionError: Expected equal values:\n\n  895 !== 896\n',
    'AssertionError: Expected equal values: 895 !== 896',
  ],
  ['Error: the cache is cold\nTypeError: total is not a function', 'TypeError: total is not a function'],
  ['Error: the cache is cold\n    expected = 6\nFAILED', undefined],
  [`Error: ${'x'.repeat(300)}`, `Error: ${'x'.repeat(192)}…`],
  [
    `AssertionError: 'Welcome' not found in '<!doctype html>\\n<html><style>a {}</style><h1 class="a">Sign in</h1>'`,
    "AssertionError: 'Welcome' not found in [HTML: Sign in]",
  ],
  [
    `    a_test.go:9: "${'<p>Shop</p>'.repeat(30)}" does not contain "<b>Paid</b>"`,
    `a_test.go:9: [HTML: ${'Shop '.repeat(12).trim()}…] does not contain "<b>Paid</b>"`,
  ],
  [
    'Error: expect(received).toContain(expected)\n\nExpected substring: "Paid"\nReceived string:    "<html>',
    'Error: expect(received).toContain(expected) Expected substring: "Paid" Received string: [HTML]',
  ],
  [`E   assert '${'a'.repeat(300)}' == 'b'`, `assert '${'a'.repeat(59)}…' == 'b'`],
])('the error %j is quoted as %j', (error, quote) => {
  expect(quoteFailure(error, '  Error: the cache is cold\n1 passed')).toBe(quote);
});
