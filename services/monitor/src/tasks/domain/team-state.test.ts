import { teamView } from '@whoosh/contracts/testing';
import { expect, test } from 'vitest';
import { presentTeamState, teamStateOf } from './team-state.ts';

const round = { number: 2, role: 'reviewer', reason: 'test', feedback: 3 } as const;
const RESULTS = [
  { round: 1, outcome: 'done' },
  { round: 2, outcome: 'approved' },
];

test.each([
  ['working', { isIdle: false, feedback: 3 }],
  ['in_review', { isIdle: true, feedback: 3 }],
  ['failed', { isIdle: true, feedback: null }],
] as const)('a team with the status %s has the state %j', (status, state) => {
  expect(teamStateOf(teamView({ status, round }))).toMatchObject({ ...state, round: 2, isReviewRound: true });
});

test('an attempt of an earlier release rests when its task is in review, and may get a review before', () => {
  const present = (status: 'in_review' | 'in_progress', count: number) =>
    presentTeamState(undefined, { status }, RESULTS.slice(0, count));
  expect(present('in_review', 1)).toMatchObject({ isIdle: true, round: 1, hasReviewer: false });
  expect(present('in_review', 2)).toMatchObject({ isIdle: true, round: 2, hasReviewer: true });
  expect(present('in_progress', 1)).toMatchObject({ isIdle: false, hasReviewer: true });
});

test('the status of the task decides when an earlier release has read the newest event', () => {
  const working = teamStateOf(teamView({ status: 'working' }));
  expect(presentTeamState(working, { status: 'in_review' }, RESULTS)).toMatchObject({
    isIdle: true,
    round: 2,
  });
  const resting = teamStateOf(teamView({ status: 'in_review' }));
  expect(presentTeamState(resting, { status: 'in_progress' }, RESULTS).isIdle).toBe(false);
  expect(presentTeamState(resting, { status: 'in_review' }, RESULTS)).toBe(resting);
});
