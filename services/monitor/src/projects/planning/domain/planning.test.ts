import { councilView } from '@whoosh/contracts/testing';
import { expect, test } from 'vitest';
import { activityText, pullNeeds } from './needs.ts';
import {
  AUTOMATIC_AMENDMENTS_MAX,
  nextCouncil,
  NO_PLANNING,
  type Planning,
  type PlanPull,
  REVISIONS_MAX,
  withUnplanned,
} from './planning.ts';
import { type OpenReviewItem } from './review-item.ts';

const pullOf = (
  number: number,
  state: PlanPull['view']['state'],
  more: Partial<PlanPull> = {},
): PlanPull => ({
  view: { number, url: '', state, checks: 'none' },
  branch: 'b',
  baseBranch: 'main',
  closedAt: null,
  planNumber: 1,
  revisions: 0,
  timesClosed: 0,
  planPath: null,
  objections: [],
  concerns: { openQuestions: [], problems: [] },
  described: '',
  text: { own: [] },
  ...more,
});
const accepted: OpenReviewItem = {
  point: 1,
  kind: 'comment',
  author: 'dev',
  body: '',
  path: null,
  line: null,
  number: 1,
};
const failure: OpenReviewItem = { ...accepted, kind: 'failed_step', author: null, number: null };
const merged = pullOf(2, 'merged');
const exhausted = { pulls: [merged], automaticAmendments: AUTOMATIC_AMENDMENTS_MAX };

test.each<[string, Partial<Planning>, OpenReviewItem[], object]>([
  ['an open plan', { pulls: [pullOf(2, 'draft')] }, [accepted], { type: 'revision', isAutomatic: false }],
  [
    'a plan with all its revisions',
    { pulls: [pullOf(2, 'open', { revisions: REVISIONS_MAX })] },
    [accepted],
    { type: 'revision_limit' },
  ],
  ['a closed plan', { pulls: [pullOf(2, 'closed')] }, [accepted], { type: 'no_plan' }],
  [
    'a closed amendment',
    { pulls: [merged, pullOf(5, 'closed')] },
    [failure],
    { type: 'amendment', isAutomatic: true },
  ],
  [
    'an open amendment',
    { pulls: [merged, pullOf(5, 'open')] },
    [failure],
    { type: 'revision', isAutomatic: true },
  ],
  [
    'two open amendments',
    { pulls: [merged, pullOf(5, 'open'), pullOf(6, 'open')] },
    [{ ...accepted, number: 5 }],
    { pull: { view: { number: 5 } } },
  ],
  ['a failure at the limit', exhausted, [failure], { type: 'automatic_limit' }],
  [
    'a requested change at the limit',
    exhausted,
    [failure, accepted],
    { type: 'amendment', isAutomatic: false },
  ],
])('the next council for %s', (_, state, points, next) => {
  expect(nextCouncil({ ...NO_PLANNING, ...state }, points)).toMatchObject(next);
});

test('each version and each reopening of a plan is a new need, and a revision that runs is none', () => {
  const keys = (more: Partial<PlanPull>, council: Planning['council'] = null) =>
    pullNeeds({ ...NO_PLANNING, pulls: [pullOf(2, 'open', more)], council }).map(({ key }) => key);
  const request = { plan_number: 2, kind: 'revision' } as const;
  const revision = { request, requestedAt: 0, pull: 2, branch: 'b', commit: 'c', afterPoint: 0 };
  expect([keys({}), keys({ planNumber: 2 }), keys({ timesClosed: 1 }), keys({}, revision)]).toEqual([
    ['plan_review_1'],
    ['plan_review_2'],
    ['plan_review_1_1'],
    [],
  ]);
});

test.each<[string, OpenReviewItem, boolean, boolean]>([
  ['a requested change after the merge', accepted, false, true],
  ['a review', accepted, true, false],
  ['a changed brief during a review', { ...accepted, kind: 'changed_brief' }, true, true],
  ['a failed step', failure, false, false],
])('whether the plan lacks a change after a failed council for %s', (_, point, isRevision, lacks) => {
  const failed = { reason: 'It failed.', isRevision };
  const earlier = { ...NO_PLANNING, unplanned: { point: 0, reason: '' } };
  expect(withUnplanned(NO_PLANNING, [point], failed) !== null).toBe(lacks);
  expect(withUnplanned(earlier, [point], failed)).toEqual({ point: 1, reason: 'It failed.' });
});

test('the status names a member that has lost a turn', () => {
  const council = { ...councilView(), status: 'active' as const, timed_out: ['eng-lead'] };
  expect(activityText(council, 'writes', false)).toContain(
    'lost a turn, because eng-lead gave no result in time',
  );
  expect(activityText({ ...council, timed_out: [] }, 'writes', false)).not.toContain('lost');
});
