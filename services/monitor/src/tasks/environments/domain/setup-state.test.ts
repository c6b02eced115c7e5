import { type environments, type work } from '@whoosh/contracts';
import { expect, test } from 'vitest';
import { setupAfterRound, setupAfterRun } from './setup-state.ts';

const PASSED: work.CheckResult = { name: 'test', status: 'passed', exit_code: 0, output: '' };
const DEAD: work.CheckResult = { ...PASSED, status: 'could_not_run', cause: 'service' };
const HEAD = { commit: 'a', branch: 'work', base_branch: 'main' };
const TASK = { baseBranch: 'main', isStep: false, isOnPull: false };

const ofRound = (round: Partial<Parameters<typeof setupAfterRound>[0]>, task = TASK) =>
  setupAfterRound({ outcome: 'done', checks: [], hasChecks: true, ...round }, task)?.cause;
const ofRun = (report: Partial<environments.RunReport>, head?: environments.RunHead) =>
  setupAfterRun({
    kind: 'setup',
    head,
    report: { checks: [], steps: [], ...report } as environments.RunReport,
  })?.cause;

test.for<[string, work.CheckResult, string | null | undefined]>([
  ['a missing database sets', DEAD, 'service'],
  ['a pass removes', PASSED, null],
  [
    'a failed test beside passing ones removes',
    { ...PASSED, status: 'failed', tests: { passed: 1, failed: 1 } },
    null,
  ],
  ['another failure keeps', { ...PASSED, status: 'failed' }, undefined],
  ['a step that the change breaks keeps', { ...DEAD, cause: 'broken_step' }, undefined],
])('%s the mark', ([, check, cause]) => {
  const checks = [check];
  expect([ofRound({ checks }), ofRun({ checks }), ofRun({ checks }, HEAD)]).toEqual([cause, cause, cause]);
});

test.each([PASSED, DEAD])(
  '$status says nothing in an empty repository, a step, or code of others',
  (check) => {
    const checks = [check];
    expect(
      ofRound({ checks, base: { branch: 'main', commit: 'a', is_empty: true, notices: [] } }),
    ).toBeUndefined();
    expect(ofRound({ checks }, { ...TASK, isStep: true })).toBeUndefined();
    expect(ofRound({ checks }, { ...TASK, isOnPull: true })).toBeUndefined();
    expect(ofRun({ checks, base_state: 'empty' })).toBeUndefined();
    expect(ofRun({ checks, base_state: 'ahead' }, HEAD)).toBeUndefined();
    expect(ofRun({ checks }, { ...HEAD, pull: { number: 1, is_trusted: false } })).toBeUndefined();
  },
);

test('work that has not run the checks removes no mark', () => {
  expect(ofRound({})).toBeUndefined();
  expect(ofRound({ outcome: 'no_change', hasChecks: false })).toBeUndefined();
  expect(ofRun({}, { ...HEAD, branch: 'main' })).toBeUndefined();
});

test('without checks, the steps of a setup run decide', () => {
  const step = {
    name: 'setup',
    run: 'make',
    status: 'failed',
    is_guessed: false,
    exit_code: 1,
    output: '',
  } as const;
  expect([ofRun({ steps: [step] }), ofRun({})]).toEqual(['preparation', null]);
});

test('a passing check hides no problem, and a linter without a cause is none', () => {
  expect(ofRun({ checks: [PASSED, DEAD] })).toBe('service');
  expect(ofRun({ checks: [PASSED, { ...DEAD, cause: undefined }] })).toBeNull();
});
