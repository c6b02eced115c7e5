import { expect, test } from 'vitest';
import { stepTask } from './step-task.ts';
import { type Task } from './task.ts';

test('the agents follow a pull request into another base branch', () => {
  const task = { attempt: 1, status: 'in_review', work: { baseBranch: 'main' } } as unknown as Task;
  const pullRequest = { number: 8, url: '', state: 'open', checks: 'none' } as const;
  const input = { type: 'pull_request', attempt: 1, pullRequest, by: 'monitor', at: 1 } as const;
  expect(stepTask(task, { ...input, baseBranch: 'release' })?.task.work?.baseBranch).toBe('release');
  expect(stepTask(task, input)?.task.work?.baseBranch).toBe('main');
});
