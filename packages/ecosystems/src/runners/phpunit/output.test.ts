import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { readPhpunit } from './output.ts';

const recorded = (name: string): string[] =>
  readFileSync(new URL(`testdata/${name}.txt`, import.meta.url), 'utf8').split('\n');

test.each([
  ['mixed', ['Shop\\CartTest::testError', 'Shop\\CartTest::testRows with data set "two items"']],
  ['testdox', ['Rows with data set "two items"', 'Error']],
])('the %s output has its failures and errors, and a skipped test does not pass', (file, names) => {
  const failures = names.map((name) => ({ name }));
  expect(readPhpunit(recorded(file))).toEqual({
    passed: 3,
    skipped: 1,
    failures,
    isComplete: true,
    isStopped: false,
  });
});

test('a run that ends at a failure, or without its summary, is stopped', () => {
  expect(readPhpunit(recorded('stopped'))?.isStopped).toBe(true);
  expect(readPhpunit(recorded('mixed').slice(0, 2))?.isStopped).toBe(true);
});
