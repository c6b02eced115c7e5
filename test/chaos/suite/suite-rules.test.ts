import { expect, test } from 'vitest';
import { numbersOf } from '@whoosh/testkit/reference-model';
import { CLUSTER, report, soundFrame, store } from '../backbeat/sound-frames.ts';
import { unnoticedViolations } from './planted-violations.ts';
import { judgeSuite, type StoredTask, type SuiteRecord } from './suite-rules.ts';

const comment = (milestone: string) => `Text\n<!-- whoosh:i:1:${milestone} -->\n`;
const stored = (more: Partial<StoredTask>): StoredTask => ({
  externalId: '',
  issue: null,
  status: 'open',
  councils: [],
  reviews: [],
  ...more,
});
const REPORTS = [0, 4, 8, 12].map((from) => report(from));
const SOUND: SuiteRecord = {
  accepted: { tasks: ['x'], deliveries: ['d'] },
  issues: [
    {
      number: 1,
      kind: 'task',
      pullRequests: [{ number: 3, isMerged: true }],
      reviews: [70],
      comments: [comment('team'), comment('round_2'), 'of a person'],
    },
    { number: 2, kind: 'brief', pullRequests: [{ number: 4, isMerged: false }], reviews: [], comments: [] },
  ],
  tasks: [
    stored({ externalId: 'x' }),
    stored({ issue: 1, status: 'completed', reviews: [70] }),
    stored({ issue: 2, councils: ['completed'] }),
  ],
  changes: ['revision 1 of task x'],
  events: [
    { change: 'revision 1 of task x', deliveryId: undefined },
    { change: undefined, deliveryId: 'd' },
  ],
  problems: [],
  recoveries: [{ fault: 'kill monitor', readyMs: 29_000, accountedMs: 59_000, missing: '' }],
  patience: 1,
  beats: {
    cluster: CLUSTER,
    frames: Array.from({ length: 20 }, (_, index) => soundFrame({ index })),
    heard: REPORTS.map((each) => ({ listener: 0, text: JSON.stringify(each) })),
    stored: REPORTS.map(store),
    rows: REPORTS.map(numbersOf),
    recomputed: REPORTS.map(numbersOf),
    missingClaims: 0,
  },
};

test('a run in which everything happened once has no violations, and each planted one is reported', () => {
  expect(judgeSuite(SOUND)).toEqual([]);
  expect(unnoticedViolations(SOUND)).toEqual([]);
});

test('a run without the items of a rule does not prove the rule', () => {
  const issues = SOUND.issues.map((issue) => ({ ...issue, comments: [comment('team')] }));
  expect(unnoticedViolations({ ...SOUND, issues })).toEqual([
    'not planted: the run had no item for "2 comments .*:round_"',
  ]);
});

test('a busy machine can have more time', () => {
  const recoveries = [{ fault: 'kill reverb', readyMs: 59_000, accountedMs: 119_000, missing: '' }];
  expect(judgeSuite({ ...SOUND, recoveries })).toHaveLength(1);
  expect(judgeSuite({ ...SOUND, recoveries, patience: 2 })).toEqual([]);
});
