import { type tasks } from '@whoosh/contracts';
import { taskView } from '@whoosh/contracts/testing';
import { expect, test } from 'vitest';
import { reasonToEnd, type TeamEnd } from './reason-to-end.ts';
import { type Team } from './team.ts';

const work = taskView({ kind: 'work', labels: ['bzzz-task'], attempt: 2, status: 'in_progress' });

test.for<{ name: string; task: Partial<tasks.TaskView>; team?: Partial<Team>; end: TeamEnd | undefined }>([
  { name: 'continues while the issue asks for work', task: {}, end: undefined },
  {
    name: 'is completed when the closed issue completes the task',
    task: { issue_state: 'closed', status: 'completed' },
    end: { status: 'completed', reason: 'the issue was closed' },
  },
  {
    name: 'is completed when the pull request is merged, before the issue counts as closed',
    task: { status: 'completed' },
    end: { status: 'completed', reason: 'the pull request was merged' },
  },
  {
    name: 'has the same reason when the issue counts as closed first',
    task: {
      issue_state: 'closed',
      status: 'completed',
      pull_request: { number: 8, url: 'https://gitea.example.com/8', state: 'merged', checks: 'none' },
    },
    end: { status: 'completed', reason: 'the pull request was merged' },
  },
  {
    name: 'is completed by an answer, while the issue stays open',
    task: {
      status: 'completed',
      result: { round: 1, outcome: 'no_change', reason: 'Here.', feedback: 0, is_answer: true },
    },
    end: { status: 'completed', reason: 'the question is answered' },
  },
  {
    name: 'is cancelled with a request that has failed',
    task: {
      status: 'cancelled',
      goal: 'fix',
      result: { round: 1, outcome: 'failed', reason: 'No.', feedback: 0 },
    },
    end: { status: 'cancelled', reason: 'the work failed' },
  },
  {
    name: 'is cancelled when the closed issue cancels the task',
    task: { issue_state: 'closed', status: 'cancelled' },
    end: { status: 'cancelled', reason: 'the issue was closed' },
  },
  {
    name: 'is cancelled when the repository is deleted',
    task: { issue_state: 'closed', status: 'completed', removed_at: '2026-12-17T10:00:00.000Z' },
    end: { status: 'cancelled', reason: 'the issue or its repository was deleted' },
  },
  {
    name: 'is cancelled when the label is removed, even while it works',
    task: { kind: 'other', labels: [] },
    end: {
      status: 'cancelled',
      reason: 'the label bzzz-task was removed, or WHOOSH was unassigned. To start again, set the label',
    },
  },
  {
    name: 'is cancelled when the label comes from a person without write access',
    task: { kind: 'other' },
    end: { status: 'cancelled', reason: 'no person with write access has set the label bzzz-task' },
  },
  {
    name: 'that an administrator requested needs no label',
    task: { kind: 'other', labels: [] },
    team: { requestedBy: 'user:ada' },
    end: undefined,
  },
  {
    name: 'is cancelled when the issue becomes a Design Brief',
    task: { kind: 'brief' },
    team: { requestedBy: 'user:ada' },
    end: { status: 'cancelled', reason: 'the issue became a Design Brief' },
  },
  {
    name: 'is cancelled before the next attempt',
    task: { attempt: 3 },
    end: { status: 'cancelled', reason: 'attempt 3 of the task has begun' },
  },
  { name: 'ignores an earlier attempt', task: { attempt: 1, issue_state: 'closed' }, end: undefined },
  {
    name: 'keeps its result when it has ended',
    task: { issue_state: 'closed' },
    team: { status: 'failed' },
    end: undefined,
  },
])('a team $name', ({ task, team, end }) => {
  const running = { attempt: 2, status: 'working', requestedBy: null, ...team } as const;
  expect(reasonToEnd(running, { ...work, ...task })).toEqual(end);
});
