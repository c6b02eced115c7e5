import { type acceptance, type briefs } from '@whoosh/contracts';
import { type Plan } from '@whoosh/repository-rules/plans';
import { describe, expect, test } from 'vitest';
import { decide, type Decision, type EndFacts, type Verdict } from './decide.ts';
import { basisOf, findRepeated, nextTrial, outcomeOf, RECHECKS_MAX, type Trial } from './trial.ts';
import { incompleteNeed, openItems } from './verdict-text.ts';

const [TRIED, LATER] = ['a'.repeat(40), 'b'.repeat(40)];
const planned = (id: string, criteria: string[]) => ({
  id,
  title: id,
  description: '',
  dependsOn: [],
  criteria,
});
/** C1 and C2 have a test, and C3 has none. */
const PLAN: Plan = {
  form: 'graph',
  criteria: ['C1', 'C2', 'C3'].map((id) => ({ id, text: `Text of ${id}`, by_person: false })),
  steps: [planned('add', ['C1', 'C3']), planned('list', ['C2'])],
  tests: ['C1', 'C2'].map((criterion) => ({ criterion, run: 'true' })),
  assumptions: [],
  openQuestions: [],
  decisions: '',
  rulesFile: null,
};
const LIST: Plan = {
  ...PLAN,
  form: 'list',
  criteria: [],
  tests: [],
  steps: [planned('add', []), planned('list', [])],
};
const FIRST = nextTrial(null, { cause: 'steps', basis: 'basis', at: 1_000 });

interface Case extends Partial<Omit<EndFacts, 'trial' | 'steps' | 'tests'>> {
  readonly statuses?: Record<string, briefs.StepView['status']>;
  readonly more?: briefs.StepView[];
  readonly tests?: Record<string, briefs.CriterionView['status']>;
  readonly verdicts?: Record<string, acceptance.TrialReport['criteria'][number]['verdict']>;
  readonly gaps?: string[][];
  readonly trial?: Partial<NonNullable<EndFacts['trial']>> | null;
  readonly isTesting?: boolean;
}

function step(id: string, more: Partial<briefs.StepView> = {}): briefs.StepView {
  const none = { depends_on: [], criteria: [], reason: null, task_id: null, pull_request: null };
  return { step: 1, id, kind: 'planned', title: id, status: 'merged', issue: 3, ...none, ...more };
}

function decideOn({
  plan = PLAN,
  statuses,
  more = [],
  tests,
  verdicts,
  gaps = [],
  trial,
  isTesting = false,
  ...facts
}: Case): Decision {
  const report = {
    commit: TRIED,
    criteria: plan.criteria.map(({ id }) => ({
      criterion: id,
      verdict: verdicts?.[id] ?? 'met',
      evidence: `Ran ${id}`,
    })),
    gaps: gaps.map((criteria, at) => ({ title: `Gap ${at + 1}`, description: 'Missing.', criteria })),
  };
  const criteria = plan.criteria.map((each) => ({
    ...each,
    status: tests?.[each.id] ?? (each.id === 'C3' ? 'unknown' : 'passed'),
    evidence: each.id === 'C3' ? null : `Output of ${each.id}`,
  }));
  const steps = plan.steps.map((each) =>
    step(each.id, { criteria: [...each.criteria], status: statuses?.[each.id] ?? 'merged' }),
  );
  return decide({
    plan,
    steps: [...steps, ...more],
    tests: { criteria, isTesting },
    trial: trial === null ? null : { ...FIRST, outcome: { state: 'reported', issue: 9, report }, ...trial },
    isTested: !isTesting,
    isAmending: false,
    isActive: true,
    basis: 'basis',
    commit: TRIED,
    mergeCommit: undefined,
    accepted: undefined,
    ...facts,
  });
}

function verdictOn(given: Case): Verdict {
  const decision = decideOn(given);
  if (decision.next !== 'verdict') throw new Error(`no verdict, but ${decision.next}`);
  return decision.verdict;
}

function gapsOn(given: Case) {
  const decision = decideOn(given);
  return decision.next === 'gaps' ? decision.steps : [];
}

const statusesOf = ({ criteria }: Verdict) => criteria.map(({ status }) => status);
const ROUNDS = [step('gap:1:1', { kind: 'gap' }), step('gap:2:1', { kind: 'gap' })];

describe('the start of a trial', () => {
  test.each<[string, Case, object]>([
    ['a step is in review', { statuses: { add: 'in_review' } }, { state: 'early' }],
    ['a step has failed', { statuses: { add: 'failed' } }, { state: 'early' }],
    ['an amendment is open', { isAmending: true }, { state: 'early' }],
    ['the tests of the tip run', { isTesting: true }, { state: 'verifying' }],
    ['the brief is closed', { isActive: false }, { state: 'early' }],
    ['the tests of a closed brief run', { isActive: false, isTesting: true }, { state: 'verifying' }],
    ['the tests of a closed brief are given up', { isActive: false, isTested: false }, { state: 'early' }],
    ['all is over', {}, { next: 'trial', cause: 'steps' }],
    ['a numbered list is over', { plan: LIST }, { next: 'trial' }],
  ])('when %s', (_name, given, expected) => {
    expect(decideOn({ ...given, trial: null })).toMatchObject(expected);
  });

  test.each<[string, briefs.StepView[], string]>([
    ['has no step', [], 'early'],
    ['has not started', [step('trial:1', { kind: 'trial', status: 'waiting' })], 'early'],
    ['runs', [step('trial:1', { kind: 'trial', status: 'in_work' })], 'verifying'],
  ])('a closed brief waits only for a running trial: it %s', (_name, more, state) => {
    const trial = { outcome: { state: 'running' } } as const;

    expect(decideOn({ isActive: false, more, trial })).toEqual({ next: 'wait', state });
  });

  test('a merged step, a changed criterion or a changed brief outdates a trial, and a skipped gap does not', () => {
    const basis = basisOf(PLAN, [step('add')], null);
    const gap = (status: briefs.StepView['status']) => step('gap:1:1', { kind: 'gap', status });

    expect(basisOf(PLAN, [step('add'), gap('skipped'), step('trial:1', { kind: 'trial' })], null)).toBe(
      basis,
    );
    expect(basisOf(PLAN, [step('add'), gap('merged')], null)).not.toBe(basis);
    expect(basisOf({ ...PLAN, criteria: PLAN.criteria.slice(1) }, [step('add')], null)).not.toBe(basis);
    expect(basisOf(PLAN, [step('add')], null, 1)).not.toBe(basis);
    expect(decideOn({ basis: 'other' })).toEqual({ next: 'trial', cause: 'steps' });
  });

  test('reopening the issue of a trial counts once as a new trial', () => {
    const steps = [step('trial:1', { kind: 'trial', task_id: 'task' })];
    const attempt = { taskId: 'task', attempt: 2, beganAt: 2_000, isRunning: true, report: null };

    const repeated = findRepeated({ ...FIRST, isIssueClosed: true }, steps, [attempt], 'new') as Trial;

    expect(repeated).toMatchObject({ number: 2, stepId: 'trial:1', cause: 'person', basis: 'new' });
    expect(findRepeated(repeated, steps, [attempt], 'new')).toBeUndefined();
    const later = nextTrial(repeated, { cause: 'steps', basis: 'newer', at: 3_000 });
    expect(findRepeated(later, steps, [attempt], 'newer')).toBeUndefined();
    expect(outcomeOf(steps[0], { ...attempt, isRunning: false }).state).toBe('unknown');
  });

  test('a trial that the budget has stopped is not over, and its restart is no request of a person', () => {
    const waiting = step('trial:1', { kind: 'trial', task_id: 'task', status: 'waiting' });
    const stopped = { taskId: 'task', attempt: 1, beganAt: 2_000, isRunning: false, report: null };
    const trial = { ...FIRST, isIssueClosed: false };

    expect(outcomeOf(waiting, stopped).state).toBe('running');
    expect(findRepeated(trial, [waiting], [{ ...stopped, attempt: 2 }], trial.basis)).toEqual({
      ...trial,
      attempt: 2,
    });
  });
});

describe('criteria', () => {
  test('passed tests and a clean trial complete the project, also after later commits, and the evidence names both', () => {
    const verdict = verdictOn({ commit: LATER, verdicts: { C2: 'not_tried' } });

    expect(verdict.isComplete).toBe(true);
    expect(verdict.criteria.map(({ evidence }) => evidence)).toEqual([
      expect.stringMatching(/^Output of C1\nTrial on a+: met\.\nRan C1$/),
      expect.stringContaining('not tried'),
      expect.stringMatching(/^It has no test\.\nTrial on a+: met\./),
    ]);
  });

  test.each<[string, Case, string[]]>([
    [
      'a criterion without a test was not tried',
      { verdicts: { C3: 'not_tried' } },
      ['passed', 'passed', 'unknown'],
    ],
    ['a test could not run', { tests: { C1: 'unknown' } }, ['unknown', 'passed', 'passed']],
    [
      'a gap names a criterion that is said to be met',
      { gaps: [['C2']], more: ROUNDS },
      ['passed', 'failed', 'passed'],
    ],
    ['a gap has no criterion', { gaps: [[]], more: ROUNDS }, ['passed', 'passed', 'passed']],
    [
      'the trial has no report',
      { trial: { outcome: { state: 'unknown', issue: 9 } } },
      ['passed', 'passed', 'unknown'],
    ],
  ])('the project is not complete when %s', (_name, given, statuses) => {
    const verdict = verdictOn(given);

    expect([verdict.isComplete, statusesOf(verdict)]).toEqual([false, statuses]);
    expect(openItems(verdict)).not.toEqual([]);
  });

  test('only a merge that named it settles a criterion for a person', () => {
    const plan = {
      ...PLAN,
      criteria: PLAN.criteria.map((each) => ({ ...each, by_person: each.id === 'C3' })),
    };
    const statusAfter = (texts: string[]) =>
      verdictOn({ plan, accepted: { texts, evidence: 'Merged.' } }).criteria[2]?.status;

    expect([statusAfter([]), statusAfter(['Text of C3'])]).toEqual(['for_person', 'passed']);
  });
});

describe('gaps', () => {
  test('a failure that the trial and a test have found is one step, and each other failure gets its own', () => {
    const gaps = gapsOn({
      gaps: [['C1'], []],
      tests: { C1: 'failed', C2: 'failed' },
      verdicts: { C3: 'not_met' },
    });

    expect(gaps.map(({ id, title, criteria }) => [id, title, criteria])).toEqual([
      ['gap:1:1', 'Gap 1', ['C1']],
      ['gap:1:2', 'Gap 2', []],
      ['gap:1:3', 'Meet C2: Text of C2', ['C2']],
      ['gap:1:4', 'Meet C3: Text of C3', ['C3']],
    ]);
    expect(gaps.map(({ description }) => /Output of C\d|Ran C\d/.exec(description)?.[0])).toEqual([
      'Output of C1',
      undefined,
      'Output of C2',
      'Ran C3',
    ]);
  });

  test('the third trial adds no step', () => {
    const verdict = verdictOn({ gaps: [['C1']], more: ROUNDS, trial: { number: 3 } });

    expect(gapsOn({ gaps: [['C1']], more: ROUNDS.slice(0, 1), trial: { number: 2 } })).toHaveLength(1);
    expect(incompleteNeed(verdict, 'main').text).toContain('Gaps remain after 2 rounds');
  });

  test('after a skip, only gaps of other steps are built', () => {
    const skipped: Case = { statuses: { list: 'skipped' }, tests: { C2: 'failed' } };

    expect(gapsOn({ ...skipped, gaps: [['C1'], ['C1', 'C2'], []] }).map(({ title }) => title)).toEqual([
      'Gap 1',
    ]);
    expect(gapsOn({ plan: LIST, statuses: { list: 'skipped' }, gaps: [[]] })).toEqual([]);
    expect(incompleteNeed(verdictOn(skipped), 'main').text).toContain('reopen its issue: #3');
  });
});

describe('work by hand', () => {
  const skipped: Case = { statuses: { list: 'skipped' } };

  test('the criteria of a skipped step stay open until a later trial confirms them', () => {
    expect(statusesOf(verdictOn(skipped))).toEqual(['passed', 'unknown', 'passed']);
    expect(decideOn({ ...skipped, commit: LATER })).toEqual({ next: 'trial', cause: 'commits' });
    expect(verdictOn({ ...skipped, trial: { cause: 'commits' } }).isComplete).toBe(true);
  });

  test('a skipped step without criteria stays open until a person asks for a trial', () => {
    const list = { ...skipped, plan: LIST, commit: LATER };

    expect(verdictOn(list).isComplete).toBe(false);
    expect(verdictOn({ ...list, trial: { cause: 'person' } }).isComplete).toBe(true);
  });

  test.each<[string, Case]>([
    ['a test fails', { tests: { C2: 'failed' } }],
    ['it is the merge of the result', { mergeCommit: LATER }],
    ['the limit is reached', { verdicts: { C3: 'not_tried' }, trial: { rechecks: RECHECKS_MAX } }],
  ])('a new commit starts no trial when %s', (_name, given) => {
    expect(verdictOn({ ...skipped, commit: LATER, ...given }).isComplete).toBe(false);
  });
});
