import { expect, test } from 'vitest';
import { RAW_ISSUE } from '../../../test/raw-issue.ts';
import { normalise, type RawContent } from './content.ts';
import { stepTask } from './step-task.ts';
import { type Task, type TaskInput } from './task.ts';
import { type Trigger } from './trigger.ts';

const BRIEF = 'Design Brief: order tracking';
const WORK = { labels: ['bzzz-task'], title: 'Fix it' };
const REFUSED: Trigger = {
  kind: 'other',
  refused: { label: 'bzzz-task', user: 'reader', reason: 'no_write_access', isReopening: false },
};

/** A reading of the issue. Without `trigger`, its label was not checked. */
function seen(patch: Partial<RawContent>, trigger?: Trigger): TaskInput {
  const brief = { title: BRIEF, body: 'Goal', labels: ['chorus-entrypoint'] };
  const content = normalise({ ...RAW_ISSUE, ...brief, ...patch });
  return { type: 'seen', content, trigger, newId: 't1', chorusLabelsOnly: true, by: 'poll', at: 5 };
}

const NO_TRIGGER: Trigger = { kind: 'other', refused: null };

test.each<{ name: string; inputs: TaskInput[]; reason: RegExp | null }>([
  {
    name: 'names what a brief lacks',
    inputs: [seen({ title: 'Order tracking' }, NO_TRIGGER)],
    reason: /also needs "Design Brief" in the title/,
  },
  {
    name: 'names a user without write access',
    inputs: [seen(WORK, REFUSED)],
    reason: /`reader` set the label/,
  },
  {
    name: 'stays after an edit that needs no check of the label',
    inputs: [seen(WORK, REFUSED), seen({ ...WORK, body: 'More' })],
    reason: /`reader` set the label/,
  },
  {
    name: 'ends with the label',
    inputs: [seen(WORK, REFUSED), seen({ ...WORK, labels: [] })],
    reason: null,
  },
  {
    name: 'ends when work starts',
    inputs: [seen({ title: 'Order tracking' }, NO_TRIGGER), seen({}, { kind: 'brief', refused: null })],
    reason: null,
  },
])('the reason why an issue starts no work $name', ({ inputs, reason }) => {
  const task = inputs.reduce<Task | undefined>(
    (known, input) => stepTask(known, input)?.task ?? known,
    undefined,
  );
  if (reason === null) expect(task?.notStarted).toBeNull();
  else expect(task?.notStarted).toMatch(reason);
});

test('the history of an issue that starts no work has the reason once', () => {
  const first = stepTask(undefined, seen(WORK, REFUSED));
  expect(first?.change.reason).toMatch(/^Not started: `reader` set the label/);
  expect(stepTask(first?.task, seen({ ...WORK, body: 'More' }))?.change.reason).toBe('changed: body');
});
