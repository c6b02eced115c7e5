import { expect, test } from 'vitest';
import { readTriedTests, withTriedTests } from './tried-tests.ts';

const tried = { all: 5, failing: 2, passing: 1, broken: 1 };

test('an answer carries the results of the tests, which an agent cannot claim', () => {
  const text = withTriedTests('Written.', tried);
  expect(text).toContain(
    '2 fail, as expected before their steps; 1 passes already; 1 seems to be broken; 1 could not run.',
  );
  expect(readTriedTests(text)).toEqual(tried);
  expect(readTriedTests(withTriedTests(text, undefined))).toBeUndefined();
  const nested = text.replace('whoosh:tried:', 'whoosh:tried:whoosh:tried:');
  expect(readTriedTests(withTriedTests(nested, undefined))).toBeUndefined();
});
