import { tasks } from '@whoosh/contracts';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { RAW_ISSUE } from '../../../test/raw-issue.ts';
import { normalise, type Content, type RawContent } from './content.ts';
import { stepTask } from './step-task.ts';
import { type Task, type TaskInput } from './task.ts';
import { type Trigger } from './trigger.ts';

const RAW: RawContent = {
  ...RAW_ISSUE,
  title: 'Design Brief: order tracking',
  body: 'Goal',
  labels: ['chorus-entrypoint'],
};
const content = (patch: Partial<RawContent> = {}): Content => normalise({ ...RAW, ...patch });
/** A reading whose trigger, if it has one, comes from a user with write access. */
const seen = (patch: Partial<RawContent> = {}, trigger?: Trigger): TaskInput => ({
  type: 'seen',
  content: content(patch),
  trigger: trigger ?? { kind: content(patch).kind, refused: null },
  newId: 't1',
  chorusLabelsOnly: true,
  by: 'poll',
  at: 5,
});

/** A reading that began when the stored task had this time. */
const readAfter = (formerUpdatedAt: number, patch: Partial<RawContent>): TaskInput =>
  ({ ...seen(patch), formerUpdatedAt }) as TaskInput;

function play(inputs: readonly TaskInput[]): { task: Task | undefined; events: string[] } {
  let task: Task | undefined;
  const events: string[] = [];
  for (const input of inputs) {
    const step = stepTask(task, input);
    if (step === undefined) continue;
    task = step.task;
    events.push(`${step.event.happened}:${step.change.from ?? ''}>${step.change.to}`);
  }
  return { task, events };
}

const council = (
  happened: 'forming' | 'active' | 'completed' | 'failed' | 'cancelled',
  attempt = 1,
): TaskInput => ({ type: 'council', happened, councilId: 'c1', revision: 1, attempt, reason: 'r', at: 6 });
const team = (
  happened: 'waiting' | 'composed' | 'deployed' | 'working' | 'in_review' | 'completed' | 'cancelled',
  attempt = 1,
): TaskInput => ({ type: 'team', happened, teamId: 'm1', revision: 1, attempt, reason: 'r', at: 6 });
const OF_FIRST_ATTEMPT = { attempt: 1, by: 'agent', at: 6 };
const result = (outcome: 'done' | 'no_change'): TaskInput => ({
  type: 'result',
  result: { round: 1, outcome, reason: null, feedback: 0 },
  head: null,
  ...OF_FIRST_ATTEMPT,
});
const pull = (state: 'open' | 'merged'): TaskInput => ({
  type: 'pull_request',
  pullRequest: { number: 8, url: '', state, checks: 'none' },
  ...OF_FIRST_ATTEMPT,
});
const WORK = { labels: ['bzzz-task'], title: 'Fix it' };
const REFUSED: Trigger = {
  kind: 'other',
  refused: { label: 'bzzz-task', user: 'reader', reason: 'no_write_access', isReopening: false },
};
const unchecked = (patch: Partial<RawContent> = {}): TaskInput =>
  ({ ...seen(patch), trigger: undefined }) as TaskInput;

describe('a label that was set again between two readings', () => {
  const given = (entry: number): Trigger => ({
    kind: 'work',
    refused: null,
    given: { label: 'bzzz-task', entry, at: entry },
  });

  test('starts a new attempt, once', () => {
    const inputs = [seen(WORK, given(3)), team('working'), seen(WORK, given(3)), seen(WORK, given(5))];
    const { task, events } = play([...inputs, seen(WORK, given(5)), unchecked(WORK)]);
    expect(events).toEqual(['opened:>open', 'changed:open>in_progress', 'opened:in_progress>open']);
    expect(task).toMatchObject({ attempt: 2, triggerEntry: 5, assignedTeamId: null });
    expect(task?.work?.branch).toBe('whoosh/7-fix-it.2');
  });

  test('stops the work when its user may not start work', () => {
    const { task } = play([seen(WORK, given(3)), team('working'), seen(WORK, REFUSED)]);
    expect(task).toMatchObject({ kind: 'other', status: 'cancelled', attempt: 1 });
  });
});

test('a text that is cut says so, within the limit', () => {
  const { body, bodyTruncated } = content({ body: 'é'.repeat(tasks.TASK_BODY_BYTES_MAX) });
  expect(bodyTruncated).toBe(true);
  expect(body).toMatch(/é\n\n\[This text is longer/);
  expect(Buffer.byteLength(body)).toBeLessThanOrEqual(tasks.TASK_BODY_BYTES_MAX);
});

describe('the states of a task', () => {
  test.each<{ name: string; inputs: TaskInput[]; events: string[]; status?: string; attempt?: number }>([
    {
      name: 'reading an issue several times opens one task (T1)',
      inputs: [seen(), seen(), seen()],
      events: ['opened:>open'],
    },
    {
      name: 'an issue without a CHORUS label becomes no task',
      inputs: [seen({ labels: ['bug'] })],
      events: [],
    },
    {
      name: 'an issue that is closed at its first reading becomes no task',
      inputs: [seen({ issueState: 'closed' })],
      events: [],
    },
    {
      name: 'a brief follows its council until it is completed',
      inputs: [seen(), council('forming'), council('active'), council('completed')],
      events: [
        'opened:>open',
        'changed:open>forming',
        'changed:forming>in_progress',
        'changed:in_progress>completed',
      ],
    },
    {
      name: 'the same council event twice is one change',
      inputs: [seen(), council('forming'), council('forming')],
      events: ['opened:>open', 'changed:open>forming'],
    },
    {
      name: 'work follows its team',
      inputs: [seen(WORK), team('composed'), team('deployed'), team('working')],
      events: ['opened:>open', 'assigned:open>assigned', 'changed:assigned>in_progress'],
    },
    {
      name: 'work waits until it gets a team',
      inputs: [seen(WORK), team('waiting'), team('composed')],
      events: ['opened:>open', 'changed:open>waiting', 'changed:waiting>assigned'],
    },
    {
      name: 'closing a forming brief cancels it',
      inputs: [seen(), council('forming'), seen({ issueState: 'closed' })],
      events: ['opened:>open', 'changed:open>forming', 'closed:forming>cancelled'],
    },
    {
      name: 'closing the issue without a merged pull request cancels the work',
      inputs: [seen(WORK), team('composed'), team('working'), seen({ ...WORK, issueState: 'closed' })],
      events: [
        'opened:>open',
        'assigned:open>assigned',
        'changed:assigned>in_progress',
        'closed:in_progress>cancelled',
      ],
    },
    {
      name: 'a team waits for a person, who merges while the issue stays open',
      inputs: [seen(WORK), team('working'), result('done'), pull('open'), team('in_review'), pull('merged')],
      events: [
        'opened:>open',
        'changed:open>in_progress',
        'changed:in_progress>in_progress',
        'changed:in_progress>in_progress',
        'changed:in_progress>in_review',
        'changed:in_review>completed',
      ],
    },
    {
      name: 'a merged pull request was read before its closed issue, and a late event of the team changes nothing',
      inputs: [seen(WORK), pull('merged'), seen({ ...WORK, issueState: 'closed' }), team('in_review')],
      events: [
        'opened:>open',
        'changed:open>completed',
        'closed:completed>completed',
        'changed:completed>completed',
      ],
    },
    {
      name: 'an issue without anything to change is completed when it is closed',
      inputs: [seen(WORK), result('no_change'), seen({ ...WORK, issueState: 'closed' })],
      events: ['opened:>open', 'changed:open>open', 'closed:open>completed'],
    },
    {
      name: 'a result or a pull request of an earlier attempt changes nothing',
      inputs: [
        seen(WORK),
        seen({ ...WORK, issueState: 'closed' }),
        seen({ ...WORK, body: 'again' }),
        result('done'),
        pull('merged'),
      ],
      events: ['opened:>open', 'closed:open>cancelled', 'reopened:cancelled>open'],
      attempt: 2,
    },
    {
      name: 'a team can complete its task after the issue was closed',
      inputs: [seen(WORK), team('composed'), seen({ ...WORK, issueState: 'closed' }), team('completed')],
      events: [
        'opened:>open',
        'assigned:open>assigned',
        'closed:assigned>cancelled',
        'changed:cancelled>completed',
      ],
    },
    {
      name: 'a council does not restart the task of a closed issue',
      inputs: [seen(), seen({ issueState: 'closed' }), council('forming')],
      events: ['opened:>open', 'closed:open>cancelled', 'changed:cancelled>cancelled'],
    },
    {
      name: 'a reopened issue starts a new attempt (T4)',
      inputs: [seen(), council('forming'), seen({ issueState: 'closed' }), seen()],
      events: ['opened:>open', 'changed:open>forming', 'closed:forming>cancelled', 'reopened:cancelled>open'],
      attempt: 2,
    },
    {
      name: 'an event of an earlier attempt changes nothing (T3)',
      inputs: [seen(), council('forming'), seen({ issueState: 'closed' }), seen(), council('cancelled', 1)],
      events: ['opened:>open', 'changed:open>forming', 'closed:forming>cancelled', 'reopened:cancelled>open'],
      status: 'open',
    },
    {
      name: 'an older reading changes nothing (T2)',
      inputs: [seen({ title: 'Design Brief: new', sourceUpdatedAt: 2_000_000 }), seen()],
      events: ['opened:>open'],
    },
    {
      name: "a change counts after Gitea's clock was set back (T2)",
      inputs: [seen({ sourceUpdatedAt: 2_000_000 }), readAfter(2_000_000, { issueState: 'closed' })],
      events: ['opened:>open', 'closed:open>cancelled'],
    },
    {
      name: 'a reading changes nothing when a newer one was stored meanwhile (T2)',
      inputs: [seen({ sourceUpdatedAt: 2_000_000 }), readAfter(500_000, { issueState: 'closed' })],
      events: ['opened:>open'],
    },
    {
      name: 'a removed label cancels the task, whatever its team reports later (T4)',
      inputs: [
        seen(WORK),
        team('composed'),
        team('working'),
        seen({ ...WORK, labels: [] }),
        team('deployed'),
      ],
      events: [
        'opened:>open',
        'assigned:open>assigned',
        'changed:assigned>in_progress',
        'changed:in_progress>cancelled',
      ],
    },
    {
      name: 'a label that is set again starts a new attempt (T4)',
      inputs: [seen(WORK), seen({ ...WORK, labels: [] }), seen(WORK)],
      events: ['opened:>open', 'changed:open>cancelled', 'opened:cancelled>open'],
      attempt: 2,
    },
    {
      name: 'a refused label starts nothing, until a user with write access sets it again (T5)',
      inputs: [seen(WORK, REFUSED), seen(WORK, REFUSED), seen(WORK)],
      events: ['opened:>open', 'opened:open>open'],
      attempt: 1,
    },
    {
      name: 'without a check of its label, nothing starts (T5)',
      inputs: [unchecked(WORK), unchecked({ ...WORK, body: 'more' })],
      events: ['opened:>open', 'changed:open>open'],
    },
    {
      name: 'running work needs no second check',
      inputs: [seen(WORK), team('composed'), unchecked({ ...WORK, body: 'more' })],
      events: ['opened:>open', 'assigned:open>assigned', 'changed:assigned>assigned'],
    },
    {
      name: 'a reopened issue whose reopening is refused waits',
      inputs: [seen(WORK), seen({ ...WORK, issueState: 'closed' }), seen(WORK, REFUSED)],
      events: ['opened:>open', 'closed:open>cancelled', 'reopened:cancelled>open'],
    },
    {
      name: 'a new title does not stop an active council',
      inputs: [seen(), council('forming'), council('active'), seen({ title: 'Tracking' }), seen()],
      events: [
        'opened:>open',
        'changed:open>forming',
        'changed:forming>in_progress',
        'changed:in_progress>in_progress',
        'changed:in_progress>in_progress',
      ],
      attempt: 1,
    },
    {
      name: 'a new title stops a council that still forms',
      inputs: [seen(), council('forming'), seen({ title: 'Tracking' })],
      events: ['opened:>open', 'changed:open>forming', 'changed:forming>cancelled'],
    },
    {
      name: 'a new title turns an issue with the label into a brief',
      inputs: [seen({ title: 'Just an idea' }), seen()],
      events: ['opened:>open', 'opened:open>open'],
      attempt: 1,
    },
    {
      name: 'another trigger for an issue is a new attempt, because its text belongs to the first one (T4)',
      inputs: [seen(WORK), seen()],
      events: ['opened:>open', 'opened:open>open'],
      attempt: 2,
    },
    {
      name: 'a brief whose label is set again after its council is a new attempt (T4)',
      inputs: [seen(), council('forming'), seen({ labels: [] }), council('cancelled'), seen()],
      events: ['opened:>open', 'changed:open>forming', 'changed:forming>cancelled', 'opened:cancelled>open'],
      attempt: 2,
    },
    {
      name: 'a deleted issue closes its task once',
      inputs: [
        seen(),
        { type: 'gone', reason: 'x', by: 'sweep', at: 9 },
        { type: 'gone', reason: 'x', by: 'sweep', at: 9 },
      ],
      events: ['opened:>open', 'closed:open>cancelled'],
    },
    {
      name: 'a deleted issue cancels the work on it',
      inputs: [
        seen(WORK),
        team('composed'),
        team('working'),
        { type: 'gone', reason: 'x', by: 'sweep', at: 9 },
      ],
      events: [
        'opened:>open',
        'assigned:open>assigned',
        'changed:assigned>in_progress',
        'closed:in_progress>cancelled',
      ],
    },
    {
      name: 'a deleted issue that exists again starts a new attempt',
      inputs: [seen(), { type: 'gone', reason: 'x', by: 'sweep', at: 9 }, seen()],
      events: ['opened:>open', 'closed:open>cancelled', 'reopened:cancelled>open'],
      attempt: 2,
    },
    {
      name: 'a renamed repository changes the task',
      inputs: [seen(), seen({ repository: 'acme/shop' })],
      events: ['opened:>open', 'changed:open>open'],
    },
  ])('$name', ({ inputs, events, status, attempt }) => {
    const played = play(inputs);
    expect(played.events).toEqual(events);
    if (status !== undefined) expect(played.task?.status).toBe(status);
    if (attempt !== undefined) expect(played.task?.attempt).toBe(attempt);
  });

  test('property: readings in any order, also repeated, end in the newest one', async () => {
    const history = fc.array(
      fc.record({
        title: fc.constantFrom('Design Brief: a', 'Design Brief: b', 'c'),
        body: fc.constantFrom('', 'x', 'y'),
        labels: fc.subarray(['chorus-entrypoint', 'bzzz-task', 'bug']),
      }),
      { minLength: 1, maxLength: 6 },
    );
    await fc.assert(
      fc.property(history, fc.array(fc.nat(20), { maxLength: 20 }), (versions, sequence) => {
        const readings = versions.map((version, index) =>
          content({
            ...version,
            labels: [...version.labels, 'bzzz-task'],
            sourceUpdatedAt: 1_000_000 + index * 1_000,
          }),
        );
        const newest = readings.length - 1;
        const inputs = [
          ...sequence.map((n) => n % readings.length),
          newest,
          ...sequence.map((n) => n % readings.length),
        ].map((index): TaskInput => ({
          type: 'seen',
          content: readings[index]!,
          trigger: { kind: readings[index]!.kind, refused: null },
          newId: 't',
          chorusLabelsOnly: true,
          by: 'poll',
          at: 1,
        }));
        const { task, events } = play(inputs);
        expect(task?.contentRevision).toBe(readings[newest]!.contentRevision);
        expect(events.filter((event) => event.startsWith('opened:>'))).toHaveLength(1);
        expect(task?.revision).toBe(events.length);
      }),
    );
  });
});
