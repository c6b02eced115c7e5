import { acceptance } from '@whoosh/contracts';
import { expect, test } from 'vitest';
import { hasNoCode } from '@whoosh/workspace/domain';
import { outcomeOf } from '../../domain/outcome.ts';
import { criterionResults, outcomeOfTest } from './results.ts';

const TESTS = [
  { criterion: 'C1', run: 'first' },
  { criterion: 'C2', run: 'second' },
  { criterion: 'C1', run: 'third' },
] as const;
const ORDER = { folder: 'plan', tests: [...TESTS], required: ['C2'] };

const ended = (exitCode: number | null, output: string) =>
  outcomeOf({
    exitCode,
    output,
    wholeOutput: output,
    line: 'x',
    isChain: false,
    isCut: false,
    reports: [],
    checkout: '/checkout',
    home: '/home',
  });

test.for([
  ['ok  \texample.com/a\t0.002s [no tests to run]', 'no test has run'],
  ['===== 2 skipped in 0.01s =====', 'no test has run'],
  ['TAP version 13\nnot ok 1 - adds\n1..1', 'not all tests have passed'],
] as const)('the exit code 0 is no pass with %j', ([output, reason]) => {
  expect(outcomeOfTest(TESTS[0], ended(0, output), [])).toMatchObject({
    status: 'failed',
    output: expect.stringContaining(reason) as string,
  });
});

test('a criterion with a test that has not run is not passed', () => {
  const outcomes = TESTS.slice(0, 2).map((each) => outcomeOfTest(each, ended(0, 'ok'), []));
  expect(criterionResults(ORDER, outcomes, 'No time.')).toMatchObject([
    { criterion: 'C1', status: 'could_not_run', output: 'No time.' },
    { criterion: 'C2', status: 'passed', is_required: true },
  ]);
});

test('a failure keeps its command and the end of its output, without secrets and within the contract', () => {
  const key = `sk-ant-api03-${'a1B2'.repeat(20)}`;
  const output = `${'😀'.repeat(5_000)}\0\nkey ${key}\nthe end\n`;
  const outcome = outcomeOfTest({ criterion: 'C1', run: 'x'.repeat(2_000) }, ended(null, output), []);
  expect(acceptance.CriterionResult.parse(outcome)).toMatchObject({ status: 'failed' });
  expect(outcome.output).toMatch(/^\$ x+\n😀[^]*the end\n\[Stopped at its time limit\.\]$/u);
  expect(outcome.output).not.toContain(key);
});

test('a repository with only a plan and the files of its creation has no code', () => {
  const created = ['.gitignore', '.whoosh.yaml', 'LICENSE', 'README.md', 'docs/kickoff/1-a/acceptance/a.py'];
  expect([hasNoCode(created), hasNoCode([...created, 'main.py'])]).toEqual([true, false]);
});
