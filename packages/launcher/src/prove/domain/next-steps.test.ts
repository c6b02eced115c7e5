import { type proof } from '@whoosh/contracts';
import { CHECK_CAUSES, type CheckCause, PROOF_CAUSES } from '@whoosh/contracts/check-verdicts';
import { type RowEvidence } from '@whoosh/pull-request-text';
import { expect, test } from 'vitest';
import { nextSteps } from './next-steps.ts';
import { overallResult } from './report.ts';

const PASSED = { name: 'test', status: 'passed', exit_code: 0, output: '' } as const;
const proofOf = (more: object) =>
  ({
    verdict: 'proven',
    kind: 'fix',
    is_kind_claimed: false,
    tests: [],
    weakened: [],
    ...more,
  }) as proof.Proof;

test('each result but a pass has a next step', () => {
  const allChecks: RowEvidence['checks'][] = [
    [],
    [PASSED],
    [{ ...PASSED, status: 'failed' }],
    ...[...(Object.keys(CHECK_CAUSES) as CheckCause[]), undefined].map((cause) => [
      { ...PASSED, status: 'could_not_run' as const, cause },
    ]),
  ];
  const results = [
    ...['proven', 'no_test', 'passes_without', 'unknown'].map((verdict) => ({ verdict })),
    ...['flaky', 'not_run', 'new_code'].map((finding) => ({ verdict: 'unknown', finding })),
    { weakened: ['`adds` is skipped'] },
  ];
  const proofs = ['fix', 'feature', 'refactoring', 'tests', 'documentation', 'other'].flatMap((kind) =>
    [...Object.keys(PROOF_CAUSES), undefined].flatMap((cause) =>
      results.map((result) => proofOf({ kind, cause, ...result })),
    ),
  );
  const wrong = allChecks
    .flatMap((checks) => [null, ...proofs].map((proof) => ({ checks, proof })))
    .filter((each) => (overallResult(each, false) === 'passed') !== (nextSteps(each, false).length === 0));
  expect(wrong).toEqual([]);
});

test('a job is told to provide a missing server itself', () => {
  const evidence = {
    checks: [{ ...PASSED, status: 'could_not_run', cause: 'service' }],
    proof: null,
  } as const;
  expect(nextSteps(evidence, false)).toEqual(['Start it with `services` in `.whoosh.yaml`.']);
  expect(nextSteps(evidence, true)).toEqual([expect.stringContaining('Start the server in the job')]);
});

test('a failed check is the only step while it keeps the proof from deciding', () => {
  const evidence = {
    checks: [{ ...PASSED, status: 'failed' }],
    proof: proofOf({ verdict: 'unknown' }),
  } as const;
  expect(nextSteps(evidence, false)).toEqual([expect.stringContaining('until the failed checks pass')]);
});
