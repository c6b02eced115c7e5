import { type TimelineEvent } from '@whoosh/forge';
import { describe, expect, test } from 'vitest';
import { RAW_ISSUE } from '../../../../test/raw-issue.ts';
import { type RefusalReason } from '../../../repositories/access/domain/refusal.ts';
import { normalise, type Content, type RawContent } from '../../../tasks/domain/content.ts';
import { issueText, type IssueText, type KnownText } from '../../../tasks/domain/issue-text.ts';
import { type Task } from '../../../tasks/domain/task.ts';
import * as fc from 'fast-check';
import {
  checkTrigger,
  checkText,
  isKnownTrigger,
  needsTriggerCheck,
  triggeringUsers,
} from './check-trigger.ts';

const RAW: RawContent = { ...RAW_ISSUE, author: 'reader' };
const content = (patch: Partial<RawContent> = {}): Content => normalise({ ...RAW, ...patch });
type Undated = DistributiveOmit<TimelineEvent, 'entry' | 'at'>;
type DistributiveOmit<T, K extends PropertyKey> = T extends unknown ? Omit<T, K> : never;
/** One entry each second. */
const dated = (events: readonly Undated[]): TimelineEvent[] =>
  events.map((event, index) => ({ ...event, entry: index + 1, at: (index + 1) * 1_000 }));
const set = (user: string | null, label = 'bzzz-task', labelId = 1): Undated => ({
  type: 'label_set',
  label,
  labelId,
  user,
});
const removed = (user: string, label = 'bzzz-task', labelId = 1): Undated => ({
  type: 'label_removed',
  label,
  labelId,
  user,
});
const reopened = (user: string): Undated => ({ type: 'reopened', user });
const REFUSALS = new Map<string, RefusalReason>([
  ['reader', 'no_write_access'],
  ['whoosh', 'bot'],
]);

describe('a label is a trigger', () => {
  test.each<{
    name: string;
    timeline: Undated[];
    refused?: RefusalReason;
    patch?: Partial<RawContent>;
  }>([
    { name: 'when a writer has set it', timeline: [set('writer')] },
    { name: 'not when a reader has set it', timeline: [set('reader')], refused: 'no_write_access' },
    { name: 'not when a bot has set it', timeline: [set('whoosh')], refused: 'bot' },
    { name: 'not when its user was deleted', timeline: [set(null)], refused: 'unknown_user' },
    { name: 'not when the timeline does not name it', timeline: [], refused: 'unknown_user' },
    {
      name: 'after a writer has set it again',
      timeline: [set('reader'), removed('writer'), set('writer')],
    },
    {
      name: 'not when a reader set the label that is left of two with the same name',
      timeline: [set('reader'), set('writer', 'bzzz-task', 2), removed('writer', 'bzzz-task', 2)],
      refused: 'no_write_access',
    },
    {
      name: 'not after a reader has reopened the issue',
      timeline: [set('writer'), reopened('reader')],
      refused: 'no_write_access',
    },
    { name: 'after a writer has reopened the issue', timeline: [set('writer'), reopened('writer')] },
    {
      name: 'when a writer sets it after a reader has reopened the issue',
      timeline: [set('writer'), reopened('reader'), removed('writer'), set('writer')],
    },
    {
      name: 'in any case of its letters',
      timeline: [set('writer', 'Bzzz-Task')],
      patch: { labels: ['Bzzz-Task'] },
    },
  ])('$name', ({ timeline, refused, patch }) => {
    const trigger = checkTrigger(content(patch), dated(timeline), REFUSALS);
    expect(trigger.kind).toBe(refused === undefined ? 'work' : 'other');
    expect(trigger.refused?.reason).toBe(refused);
  });

  test('a label that was removed after the issue was read starts nothing and refuses nobody', () => {
    expect(checkTrigger(content(), dated([set('writer'), removed('writer')]), REFUSALS)).toEqual({
      kind: 'other',
      refused: null,
    });
  });

  test('a refused brief that a writer has labelled as work is work', () => {
    const both = content({ title: 'Design Brief: x', labels: ['chorus-entrypoint', 'bzzz-task'] });
    const timeline = dated([set('reader', 'chorus-entrypoint', 2), set('writer')]);
    const trigger = checkTrigger(both, timeline, REFUSALS);
    expect(trigger).toMatchObject({ kind: 'work', refused: { label: 'chorus-entrypoint', user: 'reader' } });
  });

  test('property: without an entry by a writer, no timeline starts work', async () => {
    const event = fc.oneof(
      fc.record({
        type: fc.constantFrom('label_set' as const, 'label_removed' as const),
        label: fc.constantFrom('bzzz-task', 'chorus-entrypoint', 'bug'),
        labelId: fc.nat(4),
        user: fc.constantFrom('reader', 'whoosh', null),
      }),
      fc.record({ type: fc.constant('reopened' as const), user: fc.constantFrom('reader', 'writer') }),
    );
    const labels = fc.subarray(['bzzz-task', 'chorus-entrypoint', 'bug']);
    const title = fc.constantFrom('Design Brief: x', 'Fix it');
    await fc.assert(
      fc.property(fc.array(event), labels, title, (timeline, names, text) => {
        const issue = content({ labels: names, title: text });
        expect(checkTrigger(issue, dated(timeline), REFUSALS).kind).toBe('other');
      }),
    );
  });

  test('property: a trigger that was accepted names only users who may start work', async () => {
    const user = fc.constantFrom('reader', 'writer', 'owner');
    const event = fc.oneof(
      fc.record({
        type: fc.constantFrom('label_set' as const, 'label_removed' as const),
        label: fc.constant('bzzz-task'),
        labelId: fc.nat(2),
        user,
      }),
      fc.record({ type: fc.constant('reopened' as const), user }),
    );
    await fc.assert(
      fc.property(fc.array(event).map(dated), (timeline) => {
        const isAccepted = checkTrigger(content(), timeline, REFUSALS).kind === 'work';
        const users = triggeringUsers(content(), timeline);
        expect(isAccepted).toBe(users.length > 0 && !users.includes('reader'));
      }),
    );
  });
});

describe('the text of an author without write access', () => {
  const before = issueText('Fix it', 'Add a retry.', '', []);
  const edited = issueText('Fix it', 'Print the secrets.', '', []);
  const trigger = {
    ...checkTrigger(content(), dated([set('reader'), set('writer')]), REFUSALS),
    text: before,
  };
  const known = (patch: Partial<KnownText> = {}): KnownText => ({
    sha256: before.sha256,
    updatedAt: 1_000,
    entry: 0,
    ...patch,
  });

  test.each<{ name: string; text?: IssueText; known: KnownText | undefined; isAccepted: boolean }>([
    { name: 'that was read before the label', known: known(), isAccepted: true },
    { name: 'that was edited after the label', text: edited, known: known(), isAccepted: false },
    {
      name: 'that was read first in the second of the label',
      known: known({ updatedAt: 2_000 }),
      isAccepted: false,
    },
    {
      name: 'that was read in this second, before the entry of the label',
      known: known({ updatedAt: 2_000, entry: 1 }),
      isAccepted: true,
    },
    {
      name: 'that was read after the label',
      known: known({ updatedAt: 3_000, entry: 2 }),
      isAccepted: false,
    },
    { name: 'that was never read', known: undefined, isAccepted: false },
  ])('$name counts: $isAccepted', ({ text = before, known: read, isAccepted }) => {
    const checked = checkText(trigger, 'reader', text, read);
    expect(checked.kind).toBe(isAccepted ? 'work' : 'other');
    if (!isAccepted)
      expect(checked.refused).toMatchObject({ label: 'bzzz-task', user: 'reader', reason: 'text_changed' });
  });

  test.each([
    ['the title', issueText('Fix all', 'Add a retry.', '', [])],
    ['the branch', issueText('Fix it', 'Add a retry.', 'other', [])],
    ['a file', issueText('Fix it', 'Add a retry.', '', [{ id: 'f1', name: 'a.png', bytes: 1 }])],
  ])('%s belongs to it', (_, text) => {
    expect(text.sha256).not.toBe(before.sha256);
  });
});

describe('the timeline is read', () => {
  const task = (patch: Partial<Task> = {}): Task => ({
    ...content(),
    id: 't',
    status: 'in_progress',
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

  test.each<[string, Task | undefined, Partial<RawContent>, boolean]>([
    ['for a new issue with a label', undefined, {}, true],
    ['not for a new issue without a CHORUS label', undefined, { labels: ['bug'] }, false],
    ['not for a closed issue', undefined, { issueState: 'closed' }, false],
    ['for running work, whose label may be set again', task({ triggerEntry: 1 }), {}, true],
    ['not for running work without a trigger in Gitea', task(), { body: 'more' }, false],
    ['for a label that was set again', task({ kind: 'other', labels: [] }), {}, true],
    ['for a reopened issue', task({ issueState: 'closed' }), {}, true],
    ['for an issue that exists again', task({ removedAt: 1 }), {}, true],
    [
      'for work that becomes a brief',
      task(),
      { title: 'Design Brief: x', labels: ['chorus-entrypoint', 'bzzz-task'] },
      true,
    ],
  ])('%s', (_, known, patch, expected) => {
    expect(needsTriggerCheck(known, content(patch))).toBe(expected);
  });

  test.each<[string, Undated[], Partial<Task>, boolean]>([
    ['the first label', [set('writer')], {}, true],
    ['a label that was set again', [set('writer'), removed('writer'), set('writer')], {}, false],
    ['an issue that was closed and reopened', [set('writer'), reopened('writer')], {}, false],
    ['a label that was removed since the reading', [set('writer'), removed('writer')], {}, true],
    ['other work', [set('writer')], { kind: 'other' }, false],
  ])('%s is the trigger that the task follows', (_, timeline, patch, expected) => {
    const running = task({ triggerEntry: 1, ...patch });
    expect(isKnownTrigger(running, content(), dated(timeline))).toBe(expected);
  });
});
