import { type councils } from '@whoosh/contracts';
import { describe, expect, test } from 'vitest';
import { labelComment } from '../../intake/triggers/domain/trigger-text.ts';
import { type Trigger, type RefusedTrigger } from '../../intake/triggers/domain/trigger.ts';
import { normalise } from '../../tasks/domain/content.ts';
import { type Task } from '../../tasks/domain/task.ts';
import { councilComment, hasMarker, marker } from './status-comment.ts';

const seat = {
  role: 'eng-lead',
  name: 'Engineering Lead',
  required: true,
  why: 'always',
  status: 'claimed',
  agent_id: 'eng-lead-1',
  deployment_id: null,
  claimed_at: null,
} as const;
const council = {
  id: 'c',
  council_id: 'c',
  task_id: 't',
  attempt: 1,
  project_name: 'acme/orders',
  title: 'x',
  core_agents: [seat],
  optional_agents: [
    {
      ...seat,
      role: 'sec-lead',
      name: 'Security Lead',
      required: false,
      status: 'open',
      agent_id: null,
      why: 'the brief says <script>`@root`',
    },
  ],
  strategy: 's',
  status: 'forming',
  reason: null,
  round: null,
  artifacts: [],
  seat_deadline_at: '',
  revision: 1,
  created_at: '',
  updated_at: '',
} as unknown as councils.CouncilView;

test('writes one comment while a council forms and one when it is formed, and none for phases', () => {
  expect(councilComment('forming', council)?.topic).toBe('council_forming');
  expect(councilComment('role_claimed', council)?.topic).toBe('council_forming');
  expect(councilComment('active', { ...council, status: 'active' })?.topic).toBe('council_formed');
  expect(councilComment('phase_changed', council)).toBeUndefined();
  expect(councilComment('completed', council)?.topic).toBe('council_finished');
});

test('names the agents of the seats, and escapes markup and mentions', () => {
  const body = councilComment('forming', council)?.body ?? '';
  expect(body).toContain('`eng-lead-1`');
  expect(body).not.toContain('<script>');
  expect(body).toContain('&lt;script>');
  expect(body).not.toMatch(/@root/);
});

test('the marker names task, attempt and topic', () => {
  expect(marker('t', 2, 'team')).toBe('<!-- whoosh:t:2:team -->');
});

test('says how to start again after a council failed', () => {
  const failed = { ...council, status: 'failed', reason: 'the seat qa-lead stayed empty.' } as const;
  const body = councilComment('failed', failed)?.body;
  expect(body).toContain('stayed empty. To start a new attempt, remove the label and set it again');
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
