import { expect, test } from 'vitest';
import { type Activity } from '@whoosh/forge';
import { headAt, type HeadFacts } from './head.ts';

const TRIGGER_EVENT = { entry: 10, at: 100_000 };

function push(entry: number, second: number, head: string | null, { isForced = false } = {}): Activity {
  return { type: 'pushed', entry, at: second * 1_000, user: { id: 1, login: 'user' }, head, isForced };
}
const OPENED = push(1, 0, 'a');

test.each<[string, Activity[], Partial<HeadFacts>, ReturnType<typeof headAt>]>([
  ['no push', [OPENED], { headCommit: 'a' }, { commit: 'a' }],
  ['a push before it', [OPENED, push(5, 50, 'b')], {}, { commit: 'b' }],
  ['a push long after it', [OPENED, push(11, 110, 'b')], {}, { commit: 'a' }],
  ['a push just after it', [OPENED, push(11, 102, 'b')], {}, { commit: 'a' }],
  [
    'a push and a forced push back',
    [OPENED, push(11, 102, 'b'), push(12, 120, 'a')],
    { headCommit: 'a' },
    { commit: 'a' },
  ],
  ['a late entry for a trusted push', [OPENED, push(11, 102, 'b')], { isTrusted: true }, { commit: 'b' }],
  ['a trusted push long after it', [OPENED, push(11, 110, 'b')], { isTrusted: true }, { commit: 'a' }],
  ['a second entry for the same commit', [OPENED, push(11, 101, 'a')], { headCommit: 'a' }, { commit: 'a' }],
  ['a push without an entry yet', [OPENED], { now: 101_000 }, 'pending'],
  ['a push that never gets an entry', [OPENED], {}, 'unknown'],
  ['a trusted push that never gets an entry', [OPENED], { isTrusted: true }, { commit: 'b' }],
  ['a label from the opening', [push(11, 100, 'b')], { openedAt: 100_000 }, { commit: 'b' }],
  ['only a later forced push', [push(11, 100, 'b', { isForced: true })], { openedAt: 100_000 }, 'unknown'],
  ['an imported fork', [], {}, 'unknown'],
  ['an imported branch', [], { isTrusted: true }, { commit: 'b' }],
])('the head of a trigger event with %s', (_, activity, facts, expected) => {
  const usual = { openedAt: 0, headCommit: 'b', now: 200_000, isTrusted: false };
  expect(headAt(TRIGGER_EVENT, { ...usual, activity, ...facts })).toEqual(expected);
});
