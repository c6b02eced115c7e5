import { taskView } from '@whoosh/contracts/testing';
import { expect, test } from 'vitest';
import { attentionOf, countTasks, stagesOf, waitText } from './task-state.ts';

const wait = {
  roles: ['eng-lead', 'qa-lead'],
  reason: 'Overloaded',
  since: '2026-01-01T23:50:00Z',
  until: null,
};
const issue = (number: number, more: Parameters<typeof taskView>[0]) =>
  taskView({ repository: 'acme/orders', number, kind: 'work', labels: ['Bzzz-Task'], ...more });
const ALL = [
  issue(1, { status: 'in_progress', provider_wait: wait }),
  issue(2, { status: 'in_review', state: 'in_review' }),
  issue(3, { status: 'in_review', stuck: 'It is archived.' }),
  issue(4, { kind: 'other', status: 'open', not_started: '**Not started**: `{a,**}` is protected.' }),
  issue(5, { kind: 'other', status: 'cancelled', labels: [], not_started: '**Work stopped**: no label.' }),
  issue(6, { kind: 'other', status: 'open', labels: [] }),
];

test('an issue that starts no work does not count as an open task', () => {
  expect(countTasks(ALL)).toEqual({ open: 3, in_review: 1, not_started: 1 });
});

test('waiting, stuck and refused tasks need attention, and one whose label was removed does not', () => {
  expect(attentionOf(ALL)).toEqual([
    { issue: 'acme/orders#1', reason: `Waits for ${waitText(wait)}` },
    { issue: 'acme/orders#3', reason: 'It is archived.' },
    { issue: 'acme/orders#4', reason: 'Not started: `{a,**}` is protected.' },
  ]);
});

const draft = { number: 9, url: 'u', state: 'draft', checks: 'none', draft_reason: '`lint` failed' } as const;
const result = { round: 1, outcome: 'question', reason: 'Which\ncurrency?', feedback: 0 } as const;

test.each<[Partial<Parameters<typeof issue>[1]>, string]>([
  [{ state: 'needs_you', result }, 'The agent asks: Which currency?'],
  [{ state: 'needs_you', pull_request: draft }, 'Pull request #9 stays a draft, because'],
  [{ state: 'needs_you', result: { ...result, outcome: 'no_change' } }, 'The agent has changed nothing.'],
  [{ state: 'failed' }, 'The work failed.'],
])('a task with %j needs attention, and is not in review', (more, text) => {
  const all = [issue(1, { status: 'in_review', ...more })];
  expect(attentionOf(all)).toEqual([{ issue: 'acme/orders#1', reason: expect.stringContaining(text) }]);
  expect(countTasks(all).in_review).toBe(0);
});

test.each([
  [null, 'end unknown'],
  ['2026-01-02T08:00:00Z', 'until 2026-01-02 09:00'],
])('a wait until %s has its times in the zone of the user', (until, end) => {
  expect(waitText({ ...wait, until }, 'Europe/Berlin')).toBe(
    `the model provider (eng-lead, qa-lead), since 2026-01-02 00:50, ${end}: Overloaded`,
  );
});

test('a brief is open until it is done, and needs attention when it needs a person', () => {
  const briefs = (['building', 'needs_you', 'done'] as const).map((stage, number) => {
    const brief = { stage, text: '1 of 2', needs: stage === 'needs_you' ? ['**Judge** C2.'] : [] };
    return issue(number, { kind: 'brief', status: 'completed', brief });
  });
  expect(countTasks(briefs).open).toBe(2);
  expect(stagesOf(briefs).map(({ text }) => text)).toEqual(['building: 1 of 2', 'needs you: 1 of 2']);
  expect(attentionOf(briefs)).toEqual([{ issue: 'acme/orders#1', reason: 'Judge C2.' }]);
});
