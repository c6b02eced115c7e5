import { expect, test } from 'vitest';
import { describeTime } from './describe-time.ts';
import { earlyAnswers, markdownReport, overallResult, type Report, terminalReport } from './report.ts';

const CHECK = { name: 'test', status: 'passed', exit_code: 0, output: '' } as const;

test('a final row is shown early only while others are open', () => {
  expect(earlyAnswers({ checks: [CHECK], open: ['proof', 'weakened'] })).toEqual(['✓ Checks  Passed: test']);
  expect(earlyAnswers({ checks: [CHECK], open: [] })).toEqual([]);
});

test.each([
  ['passed', false, 'passed'],
  ['passed', true, 'unknown'],
  ['could_not_run', false, 'unknown'],
  ['failed', true, 'failed'],
] as const)('the check %s (stopped: %s) gives the result %s', (status, isStopped, result) => {
  expect(overallResult({ checks: [{ ...CHECK, status }], proof: null }, isStopped)).toBe(result);
});

test.each([
  ['could_not_run', true],
  ['passed', false],
  ['failed', false],
])('with a proof and the check %s, the first line says that the proof holds: %s', (status, isSaid) => {
  const proof = { verdict: 'proven', kind: 'fix', tests: ['adds'], weakened: [] };
  const report = { head: 'a1', checks: [{ ...CHECK, status }], proof, notices: [], nextSteps: [] };
  for (const format of [terminalReport, markdownReport])
    expect(format(report as unknown as Report).startsWith('The proof holds')).toBe(isSaid);
});

test('the time is summed by purpose', () => {
  const run = { side: 'change', checks: [], tests: null, preparation_ms: 500, duration_ms: 2_000 } as const;
  const runs = (['checks', 'proof', 'proof_repeat'] as const).map((reason) => ({ ...run, reason }));
  expect(describeTime(runs, 6_000)).toBe(
    'Time: 6.0 s (preparation 1.5 s, checks 2.0 s, proof 4.0 s; 3 runs, which can overlap)',
  );
});
