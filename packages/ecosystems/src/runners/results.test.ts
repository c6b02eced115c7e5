import { expect, test } from 'vitest';
import { splitLines } from './report.ts';
import { readOutput, readReportFiles } from './results.ts';

const junit = (attributes = '', children = '') =>
  `<testsuite><testcase name="adds" ${attributes}>${children}</testcase></testsuite>`;
const TAP = 'ok 1 - adds\n1..1\n';

test.each([
  ['status="run" result="completed"', '', 1, 0],
  ['', '<flakyFailure/>', 1, 0],
  ['', '<skipped/>', 0, 0],
  ['status="disabled"', '', 0, 0],
  ['status="notrun" result="suppressed"', '', 0, 0],
  ['status="run" result="skipped"', '', 0, 0],
  ['', '<skipped type="todo"/><failure/>', 0, 0],
  ['', '<skipped/><failure/>', 0, 1],
  ['status="skipped"', '<error/><skipped/>', 0, 1],
  ['status="fail"', '', 0, 1],
])('a JUnit case with %j and %j is %i passed and %i failed', (attributes, children, passed, failed) => {
  const report = readReportFiles([junit(attributes, children)]);
  expect([report?.passed, report?.failures.length]).toEqual([passed, failed]);
});

test('an expected failure of unittest has not passed', () => {
  expect(readOutput(['Ran 2 tests in 0.001s', 'OK (expected failures=1)'])?.passed).toBe(1);
});

test('the same results in two formats count once', () => {
  expect(readReportFiles([junit(), TAP])?.passed).toBe(1);
  expect(readOutput(splitLines(`${TAP}✔ adds (1ms)\nℹ tests 1\nℹ pass 1`))?.passed).toBe(1);
});

test('other results in a second format count too, and so does a second file of one format', () => {
  expect(readReportFiles([junit(), `not ${TAP}`])).toMatchObject({ passed: 1, failures: [{ name: 'adds' }] });
  expect(readReportFiles([junit(), junit()])?.passed).toBe(2);
});

test('the summaries of two reporters of Vitest count once, and those of two runs twice', () => {
  const start = ' RUN  v3.2.4 /checkout\n';
  const end =
    ' FAIL  a.test.js > adds\n      Tests  1 failed | 2 passed (3)\n   Duration  1s (transform 2ms)\n';
  expect(readOutput(splitLines(start + start + end + end))).toMatchObject({ passed: 2, failures: [{}] });
  expect(readOutput(splitLines(start + end + start + end))).toMatchObject({ passed: 4, failures: [{}, {}] });
});

test.each([
  '=== 1 passed, 2 skipped, 5 deselected in 0.02s ===',
  'Ran 3 tests in 0.001s\nOK (skipped=2)',
  'Tests:       2 skipped, 1 passed, 3 total',
  '      Tests  1 passed | 2 skipped (3)',
  '  1 passing (2ms)\n  2 pending',
  '  ✔ adds\n  ─\n  1 test passed\n  2 tests skipped',
  'ℹ tests 3\nℹ pass 1\nℹ skipped 2',
  'ok 1 - a\nok 2 - b # SKIP\nok 3 # skip no server\n1..3',
  '=== RUN   TestA\n--- PASS: TestA (0s)\n--- SKIP: TestB (0s)\n--- SKIP: TestC (0s)\nok  \tshop\t0.1s',
  'running 3 tests\ntest result: ok. 1 passed; 0 failed; 2 ignored',
  '3 examples, 0 failures, 2 pending',
  '3 runs, 1 assertions, 0 failures, 0 errors, 2 skips',
  '[INFO] Tests run: 3, Failures: 0, Errors: 0, Skipped: 2',
])('the skipped tests of %j are counted', (output) => {
  expect(readOutput(splitLines(output))).toMatchObject({ passed: 1, skipped: 2 });
});

test('the skipped tests of report files are counted', () => {
  const assertionResults = [{ ancestorTitles: [], title: 'a', status: 'pending' }];
  expect(
    readReportFiles([JSON.stringify({ testResults: [{ name: 'a.js', assertionResults }] })])?.skipped,
  ).toBe(1);
  expect(readReportFiles([junit(), junit('', '<skipped/>'), junit('status="disabled"')])?.skipped).toBe(2);
});
