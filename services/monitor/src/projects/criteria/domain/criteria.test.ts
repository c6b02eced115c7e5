import { type acceptance } from '@whoosh/contracts';
import { digestOfTests } from '@whoosh/repository-rules/plans';
import { expect, test } from 'vitest';
import { requiredCriteria, type StepState } from './required.ts';
import { needsPerson, nextRunAt, outcomeOfRun, RETRY_INTERVAL_MS, TEST_RUNS_MAX } from './test-run.ts';
import { criterionViews, isComplete, withOutcome } from './tested.ts';

const planned = (id: string, ...criteria: string[]) => ({
  id,
  criteria,
  title: id,
  description: '',
  dependsOn: [],
});
const PLAN = {
  criteria: ['C1', 'C2', 'C3', 'C4'].map((id) => ({ id, text: id, by_person: id === 'C4' })),
  steps: [planned('a', 'C1', 'C2', 'C4'), planned('b', 'C2', 'C3')],
  tests: ['C1', 'C2', 'C3'].map((criterion) => ({ criterion, run: `test ${criterion}` })),
};
const step = (id: string, status: StepState['status'], more: Partial<StepState> = {}): StepState => ({
  step: 1,
  id,
  kind: 'planned',
  criteria: [],
  status,
  ...more,
});
const result = (criterion: string, status: acceptance.CriterionResult['status'], output = '') => ({
  criterion,
  status,
  output,
  digest: digestOfTests(PLAN.tests, criterion),
});

test.each([
  ['waiting', ['C1']],
  ['in_review', ['C1']],
  ['skipped', ['C1']],
  ['failed', ['C1']],
  ['merged', ['C1', 'C2']],
  ['unchanged', ['C1', 'C2']],
] as const)('when the other step of a criterion is %s, a step must pass %j', (status, required) => {
  const own = step('a', 'in_work');
  expect(requiredCriteria(PLAN, own, [own, step('b', status)], [])).toEqual(required);
});

test('a skipped step that an amendment has removed leaves the criterion to the remaining step', () => {
  const own = step('a', 'in_work');
  const amended = { ...PLAN, steps: PLAN.steps.slice(0, 1) };
  expect(requiredCriteria(amended, own, [own, step('b', 'skipped')], [])).toEqual(['C1', 'C2']);
});

test('a gap must pass its own criteria and those that pass on the target, but none that is broken there', () => {
  const gap = step('gap:1:1', 'in_work', { kind: 'gap', criteria: ['C2'] });
  const onTarget = [result('C1', 'failed'), result('C2', 'failed'), result('C3', 'passed')];
  expect(requiredCriteria(PLAN, gap, [gap, step('b', 'skipped')], onTarget)).toEqual(['C2', 'C3']);
});

test('the evidence has the command, the commit and the outcome, and says what has passed before', () => {
  const first = withOutcome(null, 'a'.repeat(40), [result('C2', 'passed')]);
  const results = [
    result('C1', 'passed'),
    result('C2', 'failed', '$ test C2\nno'),
    result('C3', 'could_not_run', 'No setup.'),
  ];
  expect(criterionViews(PLAN, withOutcome(first, 'b'.repeat(40), results))).toMatchObject([
    { status: 'passed', evidence: 'Passes on commit bbbbbbbbbb:\n$ test C1' },
    {
      status: 'failed',
      evidence: 'Fails on commit bbbbbbbbbb, and passed before on aaaaaaaaaa:\n$ test C2\nno',
    },
    { status: 'unknown', evidence: 'Could not run on commit bbbbbbbbbb:\nNo setup.' },
    { status: 'for_person', evidence: null },
  ]);
});

test('an outcome does not count after an amendment has changed its command', () => {
  const results = PLAN.tests.map(({ criterion }) => result(criterion, 'passed'));
  const amended = { ...PLAN, tests: [...PLAN.tests, { criterion: 'C1', run: 'more' }] };
  expect([isComplete(PLAN, results), isComplete(amended, results)]).toEqual([true, false]);
  expect(criterionViews(amended, withOutcome(null, 'a', results))[0]).toMatchObject({
    status: 'unknown',
    evidence: null,
  });
});

test('a run in which nothing could run is repeated, but not before the first step and not for ever', () => {
  const results = [result('C1', 'could_not_run')];
  const lists = { recognised: [], steps: [], checks: [], notices: [], proposed_file: null };
  const report = { branch: 'main', commit: 'a', has_rules_file: true, ...lists };
  const outcome = (runs: number, hasProduct: boolean) =>
    outcomeOfRun(
      { commit: 'a', runs },
      { reason: null, report: { ...report, acceptance: results } },
      hasProduct,
    );
  expect([outcome(1, true), outcome(1, false), outcome(TEST_RUNS_MAX, true)]).toEqual([
    'No test could run.',
    results,
    results,
  ]);
  expect(outcomeOfRun({ commit: 'a', runs: 1 }, { reason: null, report }, true)).toContain('too old');
});

test('a person is needed after the last run has failed, and also during the later repetitions', () => {
  const run = (runs: number, runId: string | null) => ({
    commit: 'a',
    runs,
    runId,
    failure: { reason: '', at: 5 },
  });
  const states = [
    run(TEST_RUNS_MAX - 1, null),
    run(TEST_RUNS_MAX, 'id'),
    run(TEST_RUNS_MAX, null),
    run(TEST_RUNS_MAX + 1, 'id'),
  ];
  expect(states.map(needsPerson)).toEqual([false, false, true, true]);
  expect([nextRunAt(run(1, null)), nextRunAt(run(TEST_RUNS_MAX, null))]).toEqual([0, 5 + RETRY_INTERVAL_MS]);
});
