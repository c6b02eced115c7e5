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
