import { expect, test } from 'vitest';
import { briefSteps, workSteps } from './work-steps.ts';

const pull = { number: 2, url: '', state: 'open', checks: 'none' } as const;

test.each([
  ['before WHOOSH has read the issue', 'work', undefined, 'team'],
  ['without a suitable agent', 'work', { status: 'waiting' }, 'team'],
  ['while agents work', 'work', { status: 'in_progress' }, 'work'],
  ['with a question of the agent', 'work', { status: 'in_review', pull_request: null }, 'pull request'],
  ['with an open pull request', 'work', { status: 'in_review', pull_request: pull }, 'merge'],
  ['after the merge', 'work', { status: 'completed' }, undefined],
  ['while a council forms', 'brief', { status: 'forming' }, 'council'],
  ['while a council plans', 'brief', { status: 'in_progress' }, 'plan'],
  ['while the plan waits for its merge', 'brief', { status: 'completed', pull_request: pull }, 'merge'],
  ['before the plan has its pull request', 'brief', { status: 'completed' }, 'merge'],
] as const)('%s, the present step of %s is %4$s', (_, kind, task, expected) => {
  const steps = workSteps(kind, task);
  expect(steps.find(({ state }) => state === 'now')?.name).toBe(expected);
  expect(steps[0]).toEqual({ name: 'issue', state: 'done' });
});

test('the plan of a council is the last step without a coding agent', () => {
  const steps = workSteps('brief', { status: 'completed', pull_request: null }, false);
  expect(steps.every(({ state }) => state === 'done')).toBe(true);
});

test.each([
  ['planning', null, [], 'planning'],
  ['plan_in_review', 'open', [], 'plan in review'],
  ['building', 'merged', [], 'building'],
  ['needs_you', null, [], 'planning'],
  ['needs_you', 'merged', [], 'building'],
  ['needs_you', 'merged', [{ kind: 'trial' }], 'verifying'],
  ['done', 'merged', [], undefined],
] as const)(
  'a brief in the stage %s with the plan %s and the steps %j is at %s',
  (stage, state, all, now) => {
    const steps = briefSteps(stage, state && { ...pull, state }, all);
    expect(steps.find((step) => step.state === 'now')?.name).toBe(now);
    expect(steps.at(-1)?.state).toBe(stage === 'done' ? 'done' : 'next');
  },
);
