import { expect, test } from 'vitest';
import { awaitsOwnWrites, awaitsWebhook, followsIssue, isReadAfter } from './settling.ts';

test.for([
  ['a new change', 'installed', 101_000, true],
  ['a change that has settled', 'installed', 102_000, false],
  ['a new change without a webhook', 'refused', 101_000, false],
  ["a change from before Gitea's clock was set back", 'installed', 50_000, false],
  ['a change without the time of the server', 'installed', undefined, false],
] as const)('the poll and %s', ([, webhook, serverTime, waits]) => {
  expect(awaitsWebhook({ webhook }, 100_000, serverTime)).toBe(waits);
});

test.each([
  ['is the own write', 103_000, 2_500, true],
  ['is older than the own write', 103_000, 500, true],
  ['came after the own write', 101_000, 3_000, false],
  ['has been quiet for long', 106_000, 5_500, false],
  ['is ahead of the clock', 99_000, 0, false],
])('the poll waits for further own writes when a change %s', (_, serverTime, ownWriteAgeMs, waits) => {
  expect(awaitsOwnWrites(100_000, serverTime, ownWriteAgeMs)).toBe(waits);
});

test.each([
  ['closes an issue that is read', [7], 102_000, true],
  ['can still change in the same second', [7], 101_000, false],
  ['closes another issue', [8], 102_000, false],
])('the poll and a pull request that %s', (_, closes, serverTime, follows) => {
  const pull = { pullRequest: { isMerged: false, closes }, updatedAt: 100_000 };
  expect(followsIssue(pull, new Set([7]), serverTime)).toBe(follows);
});

const SET = {
  type: 'label_set',
  entry: 1,
  at: 100_000,
  user: 'dev',
  labelId: 1,
  label: 'bzzz-task',
} as const;

test.for([
  ['is from seconds before', [], [{ ...SET, at: 98_000 }], true],
  ['is new, and the issue lacks its label', [], [SET], false],
  ['is new, and the issue has its label', ['bzzz-task'], [SET], true],
  [
    'sets a label again',
    ['bzzz-task'],
    [
      { ...SET, at: 0 },
      { ...SET, entry: 3 },
    ],
    false,
  ],
  ['reopens the issue', ['bzzz-task'], [{ type: 'reopened', entry: 1, at: 99_000, user: 'dev' }], false],
] as const)(
  'whether an issue was read after an entry of its timeline that %s',
  ([, labels, events, isAfter]) => {
    expect(isReadAfter({ labels }, 100_000, { events, activity: [] })).toBe(isAfter);
  },
);
