import { randomUUID } from 'node:crypto';
import { work } from '@whoosh/contracts';
import { expect, test } from 'vitest';
import { fitResult, fitReview } from './fit-submission.ts';

const BAD = `\0\uD83D${'a😀'.repeat(20_000)}\uDE00`;
const IDS = { id: randomUUID(), attempt: 1, round: 1, agent: 'builtin' };
const HEAD = 'a'.repeat(40);

/** Every text as the gateway wants it. */
function expectStorable(value: object): void {
  expect(JSON.stringify(value)).not.toMatch(/\\u0000|\\ud[89a-f]/i);
}

test('a result with texts that are too long or broken fits the contract', () => {
  const result = fitResult({
    outcome: 'done',
    head: HEAD,
    title: BAD,
    summary: BAD,
    notices: Array.from({ length: 101 }, () => BAD),
    checks: [{ name: BAD, status: 'failed', exit_code: 1, output: `${BAD}end` }],
    has_checks: true,
    answers: [{ feedback: 1, answer: 'fixed', text: BAD }],
    feedback: 1,
  });
  expect(work.submitResult.request.parse({ ...IDS, ...result })).toMatchObject(result);
  expectStorable(result);
  expect(Array.from(result.summary)).toHaveLength(work.SUMMARY_CHARACTERS_MAX);
  expect(result.checks?.[0]?.output).toMatch(/end$/);
});

test('many checks with long outputs and lists fit into one request, and no failure is left out', () => {
  const names = Array.from({ length: 60 }, (_, index) => `test ${index} ${'ü'.repeat(400)}`);
  const output = 'ü'.repeat(5_000);
  const check = { name: 'old', status: 'failed_before', exit_code: 1, output, base_output: output } as const;
  const fit = (checks: work.CheckResult[]) =>
    fitResult({
      outcome: 'done',
      head: HEAD,
      summary: 'Done.',
      checks,
      recognised: [BAD],
      notices: [],
      has_checks: true,
      answers: [],
      feedback: 0,
    });
  const failed = { ...check, status: 'failed', new_failures: names, note: BAD } as const;
  expect(fit([failed]).checks?.[0]?.new_failures?.at(-1)).toBe('… and 11 more');

  const result = fit([...Array.from({ length: 101 }, () => ({ ...check, known_failures: names })), failed]);
  expect(work.submitResult.request.parse({ ...IDS, ...result })).toMatchObject(result);
  expect(JSON.stringify(result).length * 2).toBeLessThan(1024 * 1024);
  expect(result.checks?.[0]?.status).toBe('failed');
  expect(result.notices).toEqual(['The results of 2 checks are not shown.']);
});

test('a review with texts that are too long or broken fits the contract', () => {
  const finding = { path: BAD, line: 1, blocking: true, text: BAD };
  const review = fitReview({
    outcome: 'changes_requested',
    head: HEAD,
    summary: '\0',
    findings: [finding, { ...finding, path: null }],
    feedback: 0,
  });
  expect(work.submitReview.request.parse({ ...IDS, ...review })).toMatchObject(review);
  expectStorable(review);
});

test('a result repeats no key that the agent has found', () => {
  const key = ['ghp_', 'aB3dE6gH9jK2mN5pQ8sT1vW4yZ7bC0dF3hJ6'].join('');
  const review = { outcome: 'failed' as const, head: null, findings: [], feedback: 0 };
  expect(fitReview({ ...review, summary: `The file has the key ${key}.` }).summary).toBe(
    'The file has the key ••••.',
  );
});

test('a result that fits stays as it is', () => {
  const result = {
    outcome: 'no_change' as const,
    head: null,
    summary: 'Nothing to do 😀',
    notices: [],
    checks: [],
    has_checks: false,
    answers: [],
    feedback: 0,
  };
  expect(fitResult(result)).toEqual(result);
});
