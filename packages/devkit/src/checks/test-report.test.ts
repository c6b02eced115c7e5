import { expect, test } from 'vitest';
import { filesToRepeat, judgeReport, mergeReports } from './test-report.ts';

const times = { seconds: 1, timeUse: {} };
const green = { ...times, path: 'a', passed: 3, failed: 0, skipped: 0, hasFailed: false };
const red = { ...times, path: 'b', passed: 0, failed: 1, skipped: 0, hasFailed: true };
const report = (...files: (typeof green)[]) => ({ files, otherErrors: 0 });

test('fails when no test ran or no result was written', () => {
  expect(judgeReport(undefined, false)).toEqual({ passed: false, note: 'no result was written' });
  expect(judgeReport(report(), false)).toEqual({ passed: false, note: 'no test ran' });
  expect(judgeReport(report(green, { ...red, skipped: 2 }), false)).toEqual({
    passed: false,
    note: '3 passed, 1 failed, 2 skipped',
  });
});

test('a broken file and an error outside of all files count as failures', () => {
  const failure = { passed: false, note: '3 passed, 1 failed' };
  expect(judgeReport(report(green, { ...red, failed: 0 }), false)).toEqual(failure);
  expect(judgeReport({ files: [green], otherErrors: 1 }, false)).toEqual(failure);
});

test('a skipped test fails only in CI', () => {
  const withSkipped = report({ ...green, skipped: 1 });
  expect([false, true].map((isCi) => judgeReport(withSkipped, isCi).passed)).toEqual([true, false]);
});

test('only failed files are repeated, unless a repetition cannot help', () => {
  expect(filesToRepeat(report(green, red))).toEqual(['b']);
  expect(filesToRepeat({ files: [red], otherErrors: 1 })).toEqual([]);
  expect(filesToRepeat(report(...Array.from({ length: 9 }, () => red)))).toEqual([]);
});

test('a repeated file that did not run stays failed', () => {
  expect(mergeReports(report(green, red), report())).toEqual(report(green, red));
});
