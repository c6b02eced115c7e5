import { type tasks } from '@whoosh/contracts';
import { expect, test } from 'vitest';
import { changeComment, digestsOf, issueText } from '../../steps/domain/issue-text.ts';
import { stepNeeds } from '../../steps/domain/needs.ts';
import { blockerChanges, comparePlan } from '../../steps/domain/plan-changes.ts';
import { judgeSteps } from './progress.ts';
import { type StepTask, type StepWork, type StoredStep } from './step.ts';

const RESTING = {
  isIdle: true,
  round: 1,
  isReviewRound: false,
  hasReviewer: false,
  feedback: 0,
  reason: null,
};
const taskWith = (more: Partial<StepTask> = {}): StepTask => ({
  id: 't',
  attempt: 1,
  status: 'open',
  issueState: 'open',
  notStarted: null,
  stuck: null,
  isQuestion: false,
  removedAt: null,
  ...more,
});
const stepOf = (step: number, more: Partial<StoredStep> = {}): StoredStep => ({
  councilId: 'c',
  step,
  id: `s${step}`,
  kind: 'planned',
  title: `Step ${step}`,
  description: 'Do it.',
  dependsOn: [],
  criteria: [],
  issue: 10 + step,
  isDropped: false,
  isGone: false,
  marks: {},
  task: taskWith(),
  work: undefined,
  merged: undefined,
  ...more,
});
const result = (
  outcome: tasks.RoundResult['outcome'],
  reason: string | null = null,
  cause?: tasks.FailureCause,
) => ({
  result: { round: 1, outcome, reason, cause, feedback: 0 },
});
const pull = (state: tasks.PullRequestView['state'], cause?: tasks.DraftCause) => ({
  pullRequest: {
    number: 20,
    url: '',
    state,
    checks: 'none' as const,
    ...(cause && { draft_reason: 'of something', draft_causes: [cause] }),
  },
});
function worked(more: Partial<StepWork>, task: Partial<StepTask> = {}): Partial<StoredStep> {
  const work = {
    attempt: 1,
    pullRequest: null,
    feedback: 0,
    team: RESTING,
    mergeRefusal: null,
    ...result('done'),
    ...more,
  };
  const merged = work.pullRequest?.state === 'merged' ? work : undefined;
  return { work, merged, task: taskWith({ status: 'in_review', ...task }) };
}
const CLOSED = { issueState: 'closed', status: 'cancelled' } as const;
const MERGED = worked(pull('merged'), { issueState: 'closed', status: 'completed' });
const SKIPPED = { task: taskWith(CLOSED) };
const FAILED = worked(result('failed', 'It took too long.'));
const RUNNING = worked({ result: null, team: { ...RESTING, isIdle: false } }, { status: 'in_progress' });
const draft = (cause: tasks.DraftCause) => worked(pull('draft', cause));

test.each<[string, Partial<StoredStep>, string]>([
  ['a new step', {}, 'waiting start'],
  [
    'a failed check after the push of a person',
    worked({ ...pull('draft', 'checks_failed'), hasLaterHead: true }),
    'in_review person',
  ],
  [
    'a refused start',
    { marks: { startedAttempt: 1 }, task: taskWith({ notStarted: '**No**' }) },
    'waiting person',
  ],
  ['a reopened step', { marks: { startedAttempt: 1 }, task: taskWith({ attempt: 2 }) }, 'waiting start'],
  ['a question about a waiting step', { task: taskWith({ isQuestion: true }) }, 'waiting agents'],
  ['a running step', RUNNING, 'in_work agents'],
  ['a removed label', worked({}, { status: 'cancelled' }), 'waiting person'],
  ['a ready pull request', worked(pull('open')), 'in_review merge'],
  ['a closed pull request', worked(pull('closed')), 'in_review person'],
  ['a merge', MERGED, 'merged nothing'],
  [
    'a merge, then a question',
    { ...MERGED, task: taskWith({ attempt: 2, isQuestion: true }) },
    'merged nothing',
  ],
  ['a merge, then another attempt', { ...RUNNING, merged: MERGED.merged }, 'in_work agents'],
  ['a merge, then a closed attempt', { ...worked({}, CLOSED), merged: MERGED.merged }, 'merged nothing'],
  ['a merged step that left the plan', { ...MERGED, isDropped: true }, 'merged nothing'],
  ['a closed issue', SKIPPED, 'skipped nothing'],
  ['a closed issue with a ready pull request', worked(pull('open'), CLOSED), 'skipped nothing'],
  ['an issue that an earlier release has seen closed', { task: undefined, isGone: true }, 'skipped nothing'],
  ['no change', worked(result('no_change')), 'unchanged nothing'],
  ['no change, with unread feedback', worked({ ...result('no_change'), feedback: 1 }), 'in_work agents'],
  ['no change after a review', worked({ ...result('no_change'), ...pull('open') }), 'in_review merge'],
  ['a question of the agent', worked(result('question', 'Why?')), 'in_work answer'],
  ['a failed agent', FAILED, 'failed amendment'],
  [
    'a failed team',
    worked({ result: null, team: { ...RESTING, feedback: null } }, { status: 'waiting' }),
    'failed amendment',
  ],
  [
    'a failed reviewer',
    worked({ ...result('failed'), team: { ...RESTING, isReviewRound: true } }),
    'in_review person',
  ],
  ['a failed gap', { ...FAILED, kind: 'gap' }, 'failed person'],
  ['a failed trial', { ...FAILED, kind: 'trial' }, 'failed nothing'],
  ['a failed step with a new text', { ...FAILED, marks: { outdatedAttempt: 1 } }, 'waiting start'],
  ['a refused model call', worked(result('failed', 'Any words.', 'model')), 'failed person'],
  ['a used-up budget', worked(result('failed', 'Any words.', 'project_budget')), 'waiting budget'],
  [
    'failed work that names a budget',
    worked(result('failed', 'WHOOSH_BUDGET_PROJECT', 'work')),
    'failed amendment',
  ],
  // An agent of an earlier release sends no cause.
  ['no credit', worked(result('failed', 'The model provider answered 400: low credit')), 'failed person'],
  ["the task's budget", worked(result('failed', 'Raise WHOOSH_BUDGET_TASK.')), 'failed person'],
  ["the project's budget", worked(result('failed', 'Raise WHOOSH_BUDGET_PROJECT.')), 'waiting budget'],
  ['a failed check', draft('checks_failed'), 'failed amendment'],
  ['a failed criterion', draft('criteria_failed'), 'failed amendment'],
  ['a blocking review', draft('review_blocking'), 'failed amendment'],
  ['a missing runner', draft('ci_stalled'), 'in_review person'],
  ['a dropped step that runs', { ...RUNNING, isDropped: true }, 'dropped nothing'],
  [
    'a dropped step that a person has reopened',
    { ...RUNNING, isDropped: true, marks: { closedAttempt: 0, isClosedAsDropped: true } },
    'in_work agents',
  ],
])('%s is judged', (_, more, expected) => {
  const [{ status, next } = {}] = judgeSteps([stepOf(1, more)]);
  expect(`${status} ${next}`).toBe(expected);
});

test('a step waits for what its skipped dependency waited for, but not for what a dropped one did', () => {
  const third = (second: Partial<StoredStep>) =>
    judgeSteps([
      stepOf(1, FAILED),
      stepOf(2, { ...second, dependsOn: ['s1'] }),
      stepOf(3, { dependsOn: ['s2'] }),
    ])[2];
  expect(third({})).toMatchObject({ next: 'dependencies', reason: 'It waits for #12.' });
  expect(third(SKIPPED)).toMatchObject({ next: 'dependencies', reason: 'It waits for #11.' });
  expect(third({ isDropped: true })).toMatchObject({ next: 'start' });
});

test('a dependency that a person has removed stays removed, and one that has ended with an open issue goes', () => {
  const changes = (first: Partial<StoredStep>, blockers: number[]) => {
    const steps = judgeSteps([stepOf(1, first), stepOf(2, { dependsOn: ['s1'], marks: { blockers } })]);
    return blockerChanges(steps[1]!, steps);
  };
  expect(changes(RUNNING, [])).toEqual({ add: [11], remove: [] });
  expect(changes(RUNNING, [11, 7])).toEqual({ add: [], remove: [7] });
  expect(changes(MERGED, [11])).toEqual({ add: [], remove: [] });
  expect(changes(worked(pull('merged')), [11])).toEqual({ add: [], remove: [11] });
});

test('a plan is compared by ids, and leaves gaps alone', () => {
  const stored = [
    stepOf(1),
    stepOf(2),
    stepOf(3),
    stepOf(4, { isDropped: true }),
    stepOf(5, { kind: 'gap' }),
  ];
  const { added, changed, dropped } = comparePlan(stored, [
    stepOf(6),
    stepOf(4),
    stepOf(2, { title: 'New' }),
    stepOf(1),
  ]);
  expect([added, changed.map(({ step }) => step), dropped].map((some) => some.map(({ id }) => id))).toEqual([
    ['s6'],
    ['s2', 's4'],
    ['s3'],
  ]);
});

test('merges share one need, and a failed step needs a person only while no amendment follows', () => {
  const steps = judgeSteps([
    stepOf(1, worked(pull('open'))),
    stepOf(2, worked(pull('open'))),
    stepOf(3, FAILED),
  ]);
  const keys = (mergesSteps: boolean, isAmending: boolean) =>
    stepNeeds(steps, { mergesSteps, isAmending, budget: undefined }).map(({ key }) => key);
  expect(keys(false, false)).toEqual(['steps_merge', 'steps_stopped_3_1']);
  expect(keys(true, true)).toEqual([]);
});

test('an issue has the description first, keeps names of files, and neither closes an issue nor notifies anybody', () => {
  const criteria = [{ id: 'C1', text: 'Fixes #3 for @dev', by_person: false }];
  const plan = { criteria, tests: [] };
  const step = stepOf(2, {
    title: 'Write __main__.py',
    description: '```sh\necho @dev\n```',
    criteria: ['C1'],
  });
  const { title, body } = issueText(step, { brief: 1, folder: 'docs/kickoff/1-a', plan });
  expect(title).toBe('Write __main__.py');
  expect(body).toMatch(/^```sh\necho @dev\n```\n[^]*- \*\*C1\*\*: Fixes[^]*Step 2 of the plan for #1/);
  expect(body).not.toMatch(/#3|for @dev/);
  const tested = digestsOf(step, { criteria, tests: [{ criterion: 'C1', run: 'true' }] });
  expect(tested.text).toBe(digestsOf(step, plan).text);
  expect(tested.definition).not.toBe(digestsOf(step, plan).definition);
  expect(changeComment(judgeSteps([stepOf(1, MERGED)])[0]!, 'a', true).body).toContain(
    'does not contain this change',
  );
});
