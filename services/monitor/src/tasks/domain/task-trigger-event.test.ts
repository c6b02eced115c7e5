import { expect, test } from 'vitest';
import { type tasks } from '@whoosh/contracts';
import { RAW_ISSUE } from '../../../test/raw-issue.ts';
import { waitingText } from './blockers.ts';
import { normalise, type RawContent } from './content.ts';
import { stepTask } from './step-task.ts';
import { type TriggerEventAction, hasEnded, type Task, type TaskInput } from './task.ts';
import { type Trigger } from './trigger.ts';

const common = (patch: Partial<RawContent>) => ({
  content: normalise({ ...RAW_ISSUE, title: 'Fix it', labels: [], ...patch }),
  newId: 't1',
  by: 'poll',
  at: 5,
});
const seen = (patch: Partial<RawContent>, trigger?: Trigger): TaskInput => ({
  type: 'seen',
  ...common(patch),
  trigger,
  chorusLabelsOnly: true,
});
const triggerEvent = (action: TriggerEventAction, patch: Partial<RawContent> = {}): TaskInput => ({
  type: 'gesture',
  ...common(patch),
  ...action,
});
const trigger = (entry: number, request?: tasks.TaskRequest): Trigger => ({
  kind: 'work',
  refused: null,
  given: { label: '', entry, at: 1 },
  ...(request && { request }),
});
const start = (goal: tasks.TaskGoal, patch?: Partial<RawContent>) =>
  triggerEvent({ action: 'start', trigger: trigger(3, { goal, gesture: 'mention', by: 'dev' }) }, patch);
const after = (...inputs: TaskInput[]): Task =>
  inputs.reduce<Task | undefined>((task, input) => stepTask(task, input)?.task ?? task, undefined)!;

const LABEL = { labels: ['bzzz-task'] };
const CLOSED = { issueState: 'closed' } as const;
const WAITING = waitingText([{ repositoryId: 1, number: 2 }], 1);
const BLOCKED: Trigger = { kind: 'other', refused: null, waiting: WAITING };

test('no reading of an open issue stops or restarts work that began without a label', () => {
  const refused: Trigger = {
    kind: 'other',
    refused: { label: 'bzzz-task', user: 'reader', reason: 'no_write_access', isReopening: false },
  };
  const readings = [seen({ body: 'More' }), seen(LABEL, refused), seen({}), seen(LABEL, trigger(9))];
  expect(after(start('change'), ...readings)).toMatchObject({
    kind: 'work',
    status: 'open',
    attempt: 1,
    triggerEntry: 3,
    notStarted: null,
  });
});

test('closing the issue stops such work, and reopening it does not repeat the request', () => {
  expect(after(start('change'), seen(CLOSED))).toMatchObject({ status: 'cancelled' });
  expect(after(start('change'), seen(CLOSED), seen({}))).toMatchObject({ kind: 'other', work: null });
});

test('a question on a closed issue is answered, also when somebody reopens it meanwhile', () => {
  expect(hasEnded(after(start('answer', CLOSED), seen({ ...CLOSED, body: 'More' })))).toBe(false);
  expect(after(start('answer', CLOSED), seen({}))).toMatchObject({
    kind: 'work',
    attempt: 1,
    issueState: 'open',
  });
});

test('a wait and the work after it are one attempt, and each further start is a new one', () => {
  const wait = triggerEvent({ action: 'wait', reason: WAITING });
  expect(after(wait, wait, seen({ body: 'More' }))).toMatchObject({ kind: 'other', notStarted: WAITING });
  expect(after(wait, start('change'))).toMatchObject({ kind: 'work', attempt: 1, notStarted: null });
  expect(after(start('answer'), wait, start('change'))).toMatchObject({
    attempt: 2,
    work: { branch: expect.stringMatching(/\.2$/) as string },
  });
});

test('a label that is set again on a blocked issue waits in a new attempt', () => {
  const stopped = [seen(LABEL, trigger(1)), seen({})];
  expect(after(...stopped, seen(LABEL, BLOCKED))).toMatchObject({
    status: 'open',
    attempt: 2,
    notStarted: WAITING,
  });
  expect(after(...stopped, seen(LABEL, BLOCKED), seen(LABEL, trigger(5)))).toMatchObject({
    kind: 'work',
    attempt: 2,
    notStarted: null,
  });
});
