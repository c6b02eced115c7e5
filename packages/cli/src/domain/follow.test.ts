import type { tasks } from '@whoosh/contracts';
import { expect, test } from 'vitest';
import { endOf } from './follow.ts';

const task = {
  status: 'in_progress',
  kind: 'work',
  url: 'http://g/acme/orders/issues/3',
  pull_request: null,
  result: null,
} as const;
const pull = { number: 4, url: 'http://g/acme/orders/pulls/4', state: 'open', checks: 'none' } as const;
const question = { round: 1, outcome: 'question', reason: 'Which currency?', feedback: 0 } as const;
const answer = { ...question, outcome: 'no_change', is_answer: true } as const;
const failed = [{ entity: 'team', to: 'failed', reason: 'no agent could start' }];

test.each<[string, Partial<tasks.TaskView>, typeof failed, [boolean, string] | undefined]>([
  ['goes on while an agent works', {}, [], undefined],
  ['goes on until the pull request is open', { status: 'in_review' }, [], undefined],
  ['ends at the pull request', { status: 'in_review', pull_request: pull }, [], [true, pull.url]],
  [
    'ends at a draft that needs a person',
    { status: 'in_review', pull_request: { ...pull, state: 'draft', draft_reason: 'no runner has started' } },
    [],
    [false, 'because no runner has started'],
  ],
  [
    'goes on while a draft can become ready',
    { status: 'in_review', pull_request: { ...pull, state: 'draft' } },
    [],
    undefined,
  ],
  [
    'ends at a closed pull request',
    { status: 'in_review', pull_request: { ...pull, state: 'closed' } },
    [],
    [false, 'closed without a merge'],
  ],
  ['waits for the end after an answer', { status: 'in_review', result: answer }, [], undefined],
  ['ends at an answer', { status: 'completed', result: answer }, [], [true, 'answered']],
  [
    'fails with the reason of a request that has failed',
    { status: 'cancelled', goal: 'fix', result: { ...question, outcome: 'failed', reason: 'No credit.' } },
    [],
    [false, 'No credit.'],
  ],
  ['ends at a question', { status: 'in_review', result: question }, [], [true, 'Which currency?']],
  [
    'ends at the plan of a council',
    { status: 'completed', kind: 'brief' },
    [],
    [true, 'whoosh councils read http'],
  ],
  [
    'names the plan',
    { status: 'completed', kind: 'brief', pull_request: pull },
    [],
    [true, `plan waits for your review: ${pull.url}`],
  ],
  [
    'fails with the reason when the work is stuck',
    { status: 'in_review', stuck: 'It is a mirror.' },
    [],
    [false, 'mirror'],
  ],
  [
    'fails with the reason when the issue was not started',
    { status: 'open', kind: 'other', not_started: '**Not started**: It is a mirror.' },
    [],
    [false, 'Not started: It is a mirror.'],
  ],
  [
    'fails with the reason of a failed round',
    { status: 'in_review', result: { ...question, outcome: 'failed', reason: 'No credit.' } },
    [],
    [false, 'No credit. To try again'],
  ],
  ['goes on in the round after a failed one', { result: { ...question, outcome: 'failed' } }, [], undefined],
  ['fails when the work was stopped', { status: 'cancelled' }, [], [false, 'stopped']],
  ['fails with the reason of the team', { status: 'waiting' }, failed, [false, 'no agent could start']],
])('%s', (_name, change, history, expected) => {
  const end = endOf({ ...task, ...change }, history);
  expect(end?.isSuccess).toBe(expected?.[0]);
  expect(end?.text ?? '').toContain(expected?.[1] ?? '');
});
