import { describe, expect, test } from 'vitest';
import { hasMarker, marker } from '../../base/domain/marker.ts';
import { normalise } from './content.ts';
import { type Task } from './task.ts';
import { labelComment } from './trigger-text.ts';
import { type Trigger, type RefusedTrigger } from './trigger.ts';

test('the marker names task, attempt and topic', () => {
  expect(marker('t', 2, 'team')).toBe('<!-- whoosh:t:2:team -->');
});

describe('an issue that starts no work has a comment that says why', () => {
  const content = (title: string, labels: string[]) =>
    normalise({
      sourceType: 'gitea',
      externalId: '1#7',
      repositoryId: 'r',
      repository: 'acme/orders',
      number: 7,
      title,
      body: '',
      url: null,
      labels,
      assignees: [],
      author: 'reader',
      issueState: 'open',
      baseBranch: 'main',
      sourceUpdatedAt: 1,
    });
  const task = (patch: Partial<Task> = {}): Task => ({
    ...content('Fix it', ['bzzz-task']),
    kind: 'other',
    id: 't',
    status: 'open',
    attempt: 1,
    triggerEntry: null,
    councilId: null,
    assignedTeamId: null,
    notStarted: null,
    stuck: null,
    providerWait: null,
    providerWaitEndedAt: null,
    work: null,
    plan: null,
    removedAt: null,
    revision: 1,
    createdAt: 0,
    updatedAt: 0,
    ...patch,
  });
  const refused = (patch: Partial<RefusedTrigger> = {}): Trigger => ({
    kind: 'other',
    refused: {
      label: 'bzzz-task',
      user: '@reader`',
      reason: 'no_write_access',
      isReopening: false,
      ...patch,
    },
  });

  test.each<[string, Task | undefined, Task, Trigger | undefined, string | undefined]>([
    [
      'a refused label',
      undefined,
      task(),
      refused(),
      'set the label `bzzz-task`. Only users with write access',
    ],
    ['a refused reopening', task(), task(), refused({ isReopening: true }), 'reopened this issue'],
    [
      "a label of WHOOSH's own user",
      undefined,
      task(),
      refused({ reason: 'own_user' }),
      'Give WHOOSH its own user in Gitea',
    ],
    ['an unknown user', undefined, task(), refused({ user: null }), 'a user who is unknown set the label'],
    [
      'another pull request',
      undefined,
      task(),
      { kind: 'other', refused: null, otherPullRequest: 5 },
      '#5 already closes this issue',
    ],
    ['a removed label', task({ kind: 'work' }), task({ labels: [] }), undefined, 'its label was removed'],
    [
      'a changed title',
      task({ kind: 'brief' }),
      task({ labels: ['chorus-entrypoint'] }),
      undefined,
      'Change the title back',
    ],
    [
      'a missing title',
      undefined,
      task({ labels: ['chorus-entrypoint'] }),
      undefined,
      'needs "Design Brief" in the title',
    ],
    ['nothing for work', undefined, task({ kind: 'work' }), undefined, undefined],
    [
      'nothing when the work had ended before',
      task({ kind: 'work', status: 'completed' }),
      task({ labels: [] }),
      undefined,
      undefined,
    ],
    [
      'nothing for a closed issue',
      task({ kind: 'work' }),
      task({ issueState: 'closed' }),
      undefined,
      undefined,
    ],
  ])('%s', (_, before, after, trigger, sentence) => {
    const body = labelComment(before, after, trigger)?.body;
    if (sentence === undefined) expect(body).toBeUndefined();
    else expect(body).toContain(sentence);
  });
});

test.each([
  { name: 'a text of the monitor', text: `Done.\n\n${marker('t', 1, 'team')}`, is: true },
  {
    name: 'the same after an edit in a browser',
    text: `Done.\r\n\r\n${marker('t', 1, 'team')}\r\n`,
    is: true,
  },
  {
    name: 'an answer below its quote',
    text: `> How often?\n>\n> ${marker('t', 1, 'team')}\n\nTwice.`,
    is: false,
  },
  {
    name: 'an answer above its quote',
    text: `Twice.\n\n> How often?\n>\n> ${marker('t', 1, 'team')}`,
    is: false,
  },
])('$name has its own marker: $is', ({ text, is }) => {
  expect(hasMarker(text)).toBe(is);
});
