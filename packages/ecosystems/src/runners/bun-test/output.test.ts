import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { splitLines } from '../report.ts';
import { putTitlesFirst, readBunTest } from './output.ts';

const OUTPUT = readFileSync(new URL('testdata/mixed.txt', import.meta.url), 'utf8');

test('a failure that the summary repeats counts once, beside files that do not load', () => {
  const report = readBunTest(splitLines(OUTPUT));
  expect(report).toMatchObject({ passed: 24, isComplete: true, isStopped: false });
  expect(report?.names).toContain('a.test.ts › outer › in › a b');
  expect(report?.failures.map(({ name }) => name).toSorted()).toEqual([
    'a.test.ts › nf',
    "a.test.ts › outer › in › it's (bad)",
    'a.test.ts › slow',
    'b.test.ts',
    'c.test.ts',
  ]);
});

test('a run without its summary has stopped early', () => {
  expect(readBunTest(splitLines(OUTPUT.slice(0, OUTPUT.indexOf('(pass) top'))))).toMatchObject({
    isStopped: true,
  });
});

test('the error of a test follows its title', () => {
  expect(putTitlesFirst(OUTPUT)).toMatch(/\(fail\) nf[^(]*TypeError/);
});
