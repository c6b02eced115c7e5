import { describe, expect, test } from 'vitest';
import { type Attempt, judgeWebhooks, type WebhookRecord } from './webhook-rules.ts';

const ISSUE = { number: 1, title: 'Newest', state: 'closed' };
const ACCEPTED: Attempt = { id: 'a', event: 'issue_comment', outcome: 'delivered', status: 202 };
const SOUND: WebhookRecord = {
  issues: [ISSUE],
  tasks: [ISSUE],
  attempts: [
    ACCEPTED,
    ACCEPTED,
    { ...ACCEPTED, id: 'b', event: 'issues' },
    { ...ACCEPTED, id: 'c', outcome: 'dropped', status: null },
    { ...ACCEPTED, id: 'd', outcome: 'failed', status: 429 },
  ],
  events: ['a'],
};

test('tasks that equal their issues, with one event per delivery, have no violations', () => {
  expect(judgeWebhooks(SOUND)).toEqual([]);
});

describe('the rules find', () => {
  test.each<[string, Partial<WebhookRecord>, string]>([
    ['a lost issue', { tasks: [] }, '#1 has 0 tasks'],
    ['a second task', { tasks: [ISSUE, ISSUE] }, '#1 has 2 tasks'],
    ['an old title', { tasks: [{ ...ISSUE, title: 'Old' }] }, '#1 is "Newest", its task "Old"'],
    ['an old state', { tasks: [{ ...ISSUE, state: 'open' }] }, '#1 is closed, its task open'],
    ['a repeated event', { events: ['a', 'a'] }, 'the delivery a has 2 events'],
    ['a lost delivery', { events: [] }, 'the delivery a has 0 events'],
    [
      'an error of the gateway',
      { attempts: [ACCEPTED, { ...ACCEPTED, outcome: 'failed', status: 500 }] },
      'the delivery a has failed with 500',
    ],
    ['a run without deliveries', { attempts: [], events: [] }, 'no delivery about a comment was accepted'],
  ])('%s', (_name, change, violation) => {
    expect(judgeWebhooks({ ...SOUND, ...change })).toEqual([violation]);
  });
});
