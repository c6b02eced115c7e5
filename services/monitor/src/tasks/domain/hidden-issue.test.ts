import { expect, test } from 'vitest';
import { RAW_ISSUE } from '../../../test/raw-issue.ts';
import { normalise } from './content.ts';
import { stepTask } from './step-task.ts';
import { type Task, type TaskInput } from './task.ts';

const content = normalise(RAW_ISSUE);
/** @param entry of the timeline, where the label was set */
const triggered = (entry: number): TaskInput => ({
  type: 'seen',
  content,
  trigger: { kind: 'work', refused: null, given: { label: 'bzzz-task', entry, at: entry } },
  newId: 't1',
  chorusLabelsOnly: true,
  by: 'poll',
  at: 5,
});
const merged: TaskInput = {
  type: 'pull_request',
  pullRequest: { number: 8, url: '', state: 'merged', checks: 'none' },
  attempt: 1,
  by: 'monitor',
  at: 6,
};
const gone: TaskInput = { type: 'gone', reason: 'Gitea cannot find this repository', by: 'monitor', at: 9 };

test.each([
  { name: 'stays completed', entry: 3, expected: { status: 'completed', attempt: 1 } },
  { name: 'starts a new attempt after a newer trigger', entry: 5, expected: { status: 'open', attempt: 2 } },
])('completed work on an issue that could not be read for a while $name', ({ entry, expected }) => {
  let task: Task | undefined;
  for (const input of [triggered(3), merged, gone, triggered(entry), triggered(entry)])
    task = stepTask(task, input)?.task ?? task;
  expect(task).toMatchObject({ ...expected, kind: 'work', removedAt: null, issueState: 'open' });
});
