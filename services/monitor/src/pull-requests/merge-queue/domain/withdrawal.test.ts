import { expect, test } from 'vitest';
import { type Work } from '../../../tasks/domain/work.ts';
import { findWithdrawal } from './withdrawal.ts';

const ISSUE = { state: 'open', labels: ['bzzz-task'], assignees: ['whoosh'] } as const;
const label = (entry: number, type: 'label_set' | 'label_removed') => ({
  entry,
  type,
  at: 0,
  user: 'ada',
  labelId: 1,
  label: 'bzzz-task',
});

test.each([
  {
    gesture: 'label',
    issue: {},
    events: [label(3, 'label_removed'), label(5, 'label_set')],
    reason: undefined,
  },
  { gesture: 'label', issue: { labels: [] }, reason: 'the label was removed' },
  {
    gesture: 'label',
    issue: {},
    events: [label(6, 'label_removed'), label(7, 'label_set')],
    reason: 'the label was removed',
  },
  { gesture: 'mention', issue: { labels: [], assignees: [] }, reason: undefined },
  { gesture: 'mention', issue: { state: 'closed' as const }, reason: 'its issue was closed or deleted' },
  { gesture: 'assignment', issue: { labels: [] }, reason: undefined },
  { gesture: 'assignment', issue: { labels: [], assignees: [] }, reason: 'WHOOSH was unassigned' },
])(
  'work that a $gesture has started, with the issue $issue, is withdrawn: $reason',
  ({ gesture, issue, events = [], reason }) => {
    const task = { kind: 'work', triggerEntry: 5, work: { request: { gesture } } as Work } as const;
    expect(findWithdrawal({ task, issue: { ...ISSUE, ...issue }, events, login: 'whoosh' })).toBe(reason);
  },
);
