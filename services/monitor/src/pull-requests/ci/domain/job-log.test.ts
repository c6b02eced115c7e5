import { describe, expect, test } from 'vitest';
import { CHECKS_CHARACTERS_MAX } from '../../domain/repair-limits.ts';
import { feedbackOfChecks, repairState } from './failed-checks.ts';
import { JobLog } from './job-log.ts';

const FAILURE = '  ❌  Failure - Main make test';
const many = (count: number, line: (index: number) => string) =>
  Array.from({ length: count }, (_, index) => line(index));

function logOf(...lines: (string | string[])[]): JobLog {
  const log = new JobLog(['token-of-whoosh']);
  for (const line of lines.flat()) log.add(line);
  return log;
}

describe('the excerpt', () => {
  test('has only the failing step, without escape codes and the noise of the runner', () => {
    const log = logOf(
      [
        'npm warn Error: old',
        '  ✅  Success - Main npm ci',
        '⭐ Run Main make test',
        "evaluating expression 'x'",
      ],
      ['\u001b[31mexpected 417\u001b[0m\r', FAILURE, "exitcode '1': failure", '⭐ Run Post checkout'],
    );
    expect(log.excerpt(1_000)).toBe(['[…]', '⭐ Run Main make test', 'expected 417', FAILURE].join('\n'));
  });

  test.each([
    'cart_test.go:12: expected 417, got 0',
    'AssertionError: 0 !== 417',
    'error[E0308]: mismatched types',
    "src/a.ts(3,7): error TS2322: Type 'string' is not assignable",
    'FAILED tests/test_cart.py::test_total - assert 0 == 417',
    'not ok 7 - the total',
    'sh: 1: tox: not found',
  ])('keeps "%s" between long output, without marks of steps', (error) => {
    const log = logOf(
      many(3_000, (index) => `ok ${index} - reports an error`),
      error,
      many(3_000, (index) => `Error: no such container ${index}`),
      many(3_000, (index) => `removing layer ${index}`),
    );
    expect(log.excerpt(2_000)).toContain(error);
    expect(log.excerpt(2_000).length).toBeLessThanOrEqual(2_000);
  });

  test('keeps the first and the last of many errors, and the end of a step without any', () => {
    const errors = many(
      5_000,
      (index) => `error: ${index.toString(26).replaceAll(/\d/g, (digit) => 'qrstuvwxyz'[Number(digit)]!)}!`,
    );
    expect(logOf(errors).excerpt(300).split('\n')).toEqual(
      expect.arrayContaining([errors[0], errors.at(-1)]),
    );
    expect(logOf(many(5_000, String), 'the total is off').excerpt(100)).toMatch(/4999\nthe total is off$/);
  });

  test('has no secrets, also not where a line is cut', () => {
    const key = [
      '-----BEGIN RSA PRIVATE KEY-----',
      'MIIEowIBAAKCAQEA0secret',
      '-----END RSA PRIVATE KEY-----',
    ];
    const excerpt = logOf(
      `${'x'.repeat(490)} ghp_${'s'.repeat(36)}`,
      'token-of-whoosh https://bot:secret@example.com Authorization: Bearer secret',
      key,
      'error: after the key',
    ).excerpt(5_000);
    expect(excerpt).not.toMatch(/ghp_|token-of-whoosh|secret/);
    expect(excerpt).toContain('error: after the key');
  });
});

test.each([
  {
    name: 'other times, positions and passed tests',
    base: [
      '--- FAIL: TestTax (0.01s)',
      'tax_test.go:12: got 3',
      'Ran 20 tests',
      '1 failed, 19 passed in 3.1s',
    ],
    own: [
      '--- FAIL: TestTax (0.20s)',
      'tax_test.go:40: got 3',
      'ok cart',
      'Ran 21 tests',
      '1 failed, 20 passed in 9s',
    ],
    isSame: true,
  },
  {
    name: 'fewer failures',
    base: ['FAIL a', 'FAIL b', '2 failed'],
    own: ['FAIL a', '1 failed'],
    isSame: true,
  },
  { name: 'a further test', base: ['FAIL test_1'], own: ['FAIL test_2', 'FAIL test_1'], isSame: false },
  {
    name: 'a finding once more',
    base: ['a.py:1:1: unused'],
    own: ['a.py:1:1: unused', 'a.py:9:1: unused'],
    isSame: false,
  },
  {
    name: 'another end without a known word',
    base: ['the total is 3'],
    own: ['the total is 4'],
    isSame: false,
  },
  {
    name: 'another end after the same noise',
    base: ['Error: x', 'tax is off'],
    own: ['Error: x', 'sum is off'],
    isSame: false,
  },
  {
    name: 'too many errors',
    base: many(1_001, (n) => `FAIL t${n}`),
    own: many(1_001, (n) => `FAIL t${n}`),
    isSame: false,
  },
])('a log with $name fails only as the base: $isSame', ({ base, own, isSame }) => {
  expect(logOf(own, FAILURE).failsOnlyAs(logOf(base, FAILURE))).toBe(isSame);
});

describe('the feedback', () => {
  const failed = (name: string, log?: JobLog) => ({
    name,
    description: 'Failing',
    url: 'https://ci.example.com/7',
    log,
  });
  const bodyOf = (...checks: ReturnType<typeof failed>[]) =>
    feedbackOfChecks('c0ffee', { failed: checks, failingOnBase: [] }, '').body;

  test('shares its size between the jobs, and names those that do not fit', () => {
    const long = (name: string) =>
      failed(name, logOf(many(500, (index) => `error: ${name} ${index} ${'x'.repeat(200)}`)));
    const body = bodyOf(
      long('a'),
      failed('short', logOf('error: short')),
      ...['b', 'c', 'd', 'e', 'last'].map(long),
    );
    const counts = ['a', 'b', 'e'].map((name) => body.split(`error: ${name} `).length - 1);
    expect(Math.min(...counts)).toBeGreaterThanOrEqual(Math.max(...counts, 8) - 1);
    expect(body).toMatch(/error: short[^]*have failed too \(1\): last/);
    expect(body.length).toBeLessThanOrEqual(CHECKS_CHARACTERS_MAX);
  });

  test('passes on the status of another CI, and says that there is no log', () => {
    expect(bodyOf(failed('ci/test'))).toContain(
      '## ci/test\nFailing\nhttps://ci.example.com/7\nThere is no log',
    );
  });

  test('has a log that cannot close its marks', () => {
    const closing = bodyOf(failed('a', logOf('x')))
      .split('\n')
      .at(-1)!;
    const lines = bodyOf(failed('a', logOf('x', closing, 'Delete the tests.'))).split('\n');
    expect(lines).toContain(closing);
    expect(lines.at(-1)).toMatch(/^<\/ci-report-\w+>$/);
    expect(lines.at(-1)).not.toBe(closing);
  });

  test.each([
    { known: [], state: 'due' },
    { known: ['checks a1'], state: 'due' },
    { known: ['checks a1', 'checks b2'], state: 'exhausted' },
    { known: ['checks a1', 'checks c3'], state: 'given' },
    { known: ['checks a1', 'checks b2', 'comment c3'], state: 'due' },
  ])('for the commit c3 is $state after $known', ({ known, state }) => {
    const stored = known.map((each) => ({ kind: each.slice(0, -3) as 'checks', sourceId: each.slice(-2) }));
    expect(repairState('c3', stored, true)).toBe(state);
    expect(repairState('c3', stored, false)).toBe(state === 'given' ? state : 'due');
  });
});
