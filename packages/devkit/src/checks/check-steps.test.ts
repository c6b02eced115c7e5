import { expect, test } from 'vitest';
import { checkSteps, summaryOf, totalOf } from './check-steps.ts';

test('the layers step fails when it checked no files', () => {
  const layers = checkSteps.find(({ name }) => name === 'layers');
  expect(layers?.proof?.test('Checked 87 files in 23 packages, no issues found')).toBe(true);
  expect(layers?.proof?.test('Checked 0 files in 0 packages, no issues found')).toBe(false);
});

test('the last line gives the result and names the failed steps', () => {
  const passed = { name: 'types', passed: true, seconds: 2, note: '' };
  const failed = { name: 'unit', passed: false, seconds: 12.34, note: '1 failed' };
  expect(summaryOf([passed]).split('\n').at(-1)).toBe('All passed.');
  expect(summaryOf([passed, failed]).split('\n').slice(-2)).toEqual([
    '  FAILED  unit           12.3 s  1 failed',
    'Failed: unit.',
  ]);
});

test('adds up the tests of all steps', () => {
  const step = { name: 'unit', passed: true, seconds: 1, note: '' };
  expect(totalOf([step])).toBeUndefined();
  expect(
    totalOf([step, { ...step, note: '12 passed' }, { ...step, note: '3 passed, 2 failed, 1 skipped' }]),
  ).toBe('15 passed, 2 failed');
});

test('the summary names each flaky file', () => {
  const step = { name: 'e2e', passed: true, seconds: 1, note: '', flaky: ['test/a.test.ts'] };
  expect(summaryOf([step])).toContain('FLAKY   test/a.test.ts failed, and passed when it was repeated');
});
