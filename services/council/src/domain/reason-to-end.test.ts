import { type tasks } from '@whoosh/contracts';
import { taskView } from '@whoosh/contracts/testing';
import { expect, test } from 'vitest';
import { reasonToEnd } from './reason-to-end.ts';

const brief = taskView({
  kind: 'brief',
  title: 'Design Brief: shop',
  labels: ['chorus-entrypoint'],
  attempt: 2,
});

test.for<{
  name: string;
  task: Partial<tasks.TaskView>;
  status?: 'forming' | 'active' | 'completed';
  reason: string | undefined;
}>([
  { name: 'continues while the issue is an open brief', task: {}, reason: undefined },
  {
    name: 'ends when the issue is closed',
    task: { issue_state: 'closed' },
    reason: 'the issue was closed',
  },
  {
    name: 'ends when the repository is deleted',
    task: { issue_state: 'closed', removed_at: '2026-12-17T10:00:00.000Z' },
    reason: 'the issue or its repository was deleted',
  },
  {
    name: 'ends when the label is removed, even while it works',
    task: { labels: [], kind: 'other' },
    reason: 'the label chorus-entrypoint was removed. To start again, set it again',
  },
  { name: 'ignores the case of the label', task: { labels: ['Chorus-Entrypoint'] }, reason: undefined },
  {
    name: 'ends when its new title is not that of a brief',
    task: { title: 'Shop', kind: 'other' },
    status: 'forming',
    reason: 'the title no longer contains "Design Brief"',
  },
  {
    name: 'continues when monitor keeps the task as a brief in spite of its title',
    task: { title: 'Shop' },
    reason: undefined,
  },
  {
    name: 'ends when the label comes from a person without write access',
    task: { kind: 'other' },
    reason: 'no person with write access has set the label chorus-entrypoint',
  },
  { name: 'ends before the next attempt', task: { attempt: 3 }, reason: 'attempt 3 of the task has begun' },
  {
    name: 'goes on for its own request, although the task is completed',
    task: { status: 'completed', plan_request: { plan_number: 2, kind: 'revision' } },
    reason: undefined,
  },
  {
    name: 'ends at a newer request',
    task: { plan_request: { plan_number: 3, kind: 'revision' } },
    reason: 'a newer council revises the plan',
  },
  { name: 'ignores an earlier attempt', task: { attempt: 1, issue_state: 'closed' }, reason: undefined },
  {
    name: 'keeps its result when it has ended',
    task: { issue_state: 'closed' },
    status: 'completed',
    reason: undefined,
  },
])('a council $name', ({ task, status = 'active', reason }) => {
  expect(reasonToEnd({ attempt: 2, planNumber: 2, status }, { ...brief, ...task })).toBe(reason);
});
