import { expect, test } from 'vitest';
import { outcomeOf } from '../../checks/domain/outcome.ts';
import { judgeSetup } from './judge-setup.ts';
import { findReach } from './reach.ts';

const FILES = [
  { path: 'test/cart.test.js', titles: ['adds', 'removes'] },
  { path: 'test/fee.test.js', titles: ['costs ${count} cents'] },
];
const tap = (...lines: string[]) => ['TAP version 13', ...lines, `1..${lines.length}`, ''].join('\n');
const ONE = tap('ok 1 - adds');
const ALL = tap('ok 1 - adds', 'ok 2 - removes', 'ok 3 - costs 3 cents');

function judge(run: string, printed: string, whileBroken = tap('not ok 1 - test/cart.test.js')) {
  const check = { name: 'tests', run, reports: [], isGuessed: false };
  const place = {
    line: run,
    isChain: false,
    isCut: false,
    reports: [],
    checkout: '/checkout',
    home: '/home',
  };
  const outcomes = (output: string) =>
    new Map([
      [
        check,
        outcomeOf({ ...place, exitCode: Number(output.includes('not ok')), output, wholeOutput: output }),
      ],
    ]);
  return judgeSetup(
    { checks: [check] },
    { steps: [], failedSteps: [], missing: [], outcomes: outcomes(printed) },
    FILES,
    outcomes(whileBroken),
  );
}

test('a check that runs all tests is accepted without a warning', () => {
  expect(judge('./run', ALL)).toMatchObject({ problems: [], warnings: [], isWeak: false });
});

test.each([
  ['`true`', judge('true', '', ''), 'by its name'],
  ['a summary without names', judge('./run', '=== 3 passed in 0.1s ==='), 'by its name'],
  ['invented tests', judge('./run', tap('ok 1 - works')), 'by its name'],
  ['a stored report', judge('cat report', ALL, ALL), 'without running the test files'],
  ['an echo after a linter', judge(`lint && echo '${ALL}'`, ALL), 'without running the test files'],
  ['a suite in which nothing passes', judge('./run', tap('not ok 1 - adds')), 'does not pass'],
])('%s is refused', (_name, { problems }, reason) => {
  expect(problems).toEqual([expect.stringContaining(reason)]);
});

test('a single test of many is accepted, and says so', () => {
  expect(judge('./run --only adds', ONE)).toMatchObject({
    problems: [],
    isWeak: true,
    warnings: [expect.stringContaining('only 1 of 3 tests and 1 of 2 test files')],
    reach: { unrunFiles: ['test/fee.test.js'] },
  });
});

test('imitated tests beside real ones do not count', () => {
  expect(judge('./run', ALL, ONE).reach.tests).toEqual({ run: 2, found: 3 });
});

test('a failed test beside passing ones is a warning', () => {
  expect(judge('./run', ALL.replace('ok 2', 'not ok 2'))).toMatchObject({
    problems: [],
    isWeak: true,
    warnings: [expect.stringContaining('has failures')],
  });
});

test.each([
  [['shop.tests.test_api › test_list'], '', ['blog/tests/test_api.py']],
  [['test_list'], 'run blog/tests/test_api.py', ['shop/tests/test_api.py']],
  [['test_list'], '', ['shop/tests/test_api.py', 'blog/tests/test_api.py']],
  [['shop › test_list[1]', 'shop › test_list[2]'], '', ['blog/tests/test_api.py']],
  [['test_list', 'test_list (2)'], '', []],
])('a title of two files, reported as %j by "%s", leaves out %j', (reported, commands, unrun) => {
  const files = ['shop', 'blog'].map((app) => ({ path: `${app}/tests/test_api.py`, titles: ['test_list'] }));
  expect(findReach(files, reported, commands).unrunFiles).toEqual(unrun);
});

test('one name counts for one test, although its module and another test have fitting titles', () => {
  const files = [{ path: 'test_cart.py', titles: ['test_cart', 'test_add', 'test_add'] }];
  expect(findReach(files, ['test_cart › test_add'], '').tests).toEqual({ run: 1, found: 3 });
});
