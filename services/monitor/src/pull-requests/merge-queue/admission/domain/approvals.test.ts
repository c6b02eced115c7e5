import { expect, test } from 'vitest';
import { type Admission } from '../../domain/entry.ts';
import { type ApprovalFacts, judgeApprovals, type Vote } from './approvals.ts';

const APPROVAL: Vote = {
  id: 5,
  login: 'maria',
  verdict: 'approved',
  commit: 'head',
  isDismissed: false,
  isStale: false,
  isOfficial: true,
  submittedAt: 10_000,
  refusal: undefined,
};
const REQUEST: Vote = { ...APPROVAL, id: 6, login: 'kim', verdict: 'changes_requested' };

function judge(votes: Vote[], facts: Partial<ApprovalFacts> = {}) {
  return judgeApprovals({
    votes,
    commits: ['head'],
    spent: [],
    baseChangedAt: undefined,
    required: 0,
    ...facts,
  });
}

test('the first approval of the head by a maintainer admits it, and later ones hold it too', () => {
  const earlier = { ...APPROVAL, id: 9, login: 'kim', submittedAt: 9_000 };
  expect(judge([APPROVAL, earlier], { baseChangedAt: 8_000 })).toEqual({
    admission: { ids: ['review:9', 'review:5'], by: 'kim', at: 9_000, number: 9 },
    ignored: [],
  });
});

test.each<[string, Partial<Vote>, Partial<ApprovalFacts>]>([
  ['its author is a bot', { refusal: 'bot' }, {}],
  ['its author is a user of WHOOSH', { refusal: 'own_user' }, {}],
  ['its author has no write access', { refusal: 'no_write_access' }, {}],
  ['Gitea does not tell WHOOSH whether its author has write access', { refusal: 'unknown_access' }, {}],
  ['it is about an earlier commit', { commit: 'earlier' }, {}],
  ['it is about an earlier commit', { isStale: true }, {}],
  ['the base branch was changed since', {}, { baseChangedAt: 10_000 }],
])('an approval gets a sentence and admits nothing when %s', (why, vote, facts) => {
  const { admission, ignored } = judge([{ ...APPROVAL, ...vote }], facts);
  expect(admission).toHaveProperty('refusal');
  expect(ignored).toEqual([
    {
      login: 'maria',
      sentence: `The approval by \`maria\` does not count for the merge queue, because ${why}.`,
    },
  ]);
});

test('a dismissed approval and one that was used up admit nothing, and need no sentence', () => {
  for (const judged of [
    judge([{ ...APPROVAL, isDismissed: true }]),
    judge([APPROVAL], { spent: ['review:5'] }),
  ])
    expect(judged).toEqual({ admission: { refusal: expect.stringContaining('withdrawn') }, ignored: [] });
});

test.each<[string, boolean, Partial<Vote>[]]>([
  ['comes after the approval', true, [{}]],
  [
    'comes before it, and is about an earlier commit',
    true,
    [{ submittedAt: 1, commit: 'earlier', isStale: true }],
  ],
  ['has an author with unknown rights', true, [{ refusal: 'unknown_access' }]],
  ['is dismissed', false, [{ isDismissed: true }]],
  ['is repeated, and the repetition is dismissed', false, [{}, { id: 7, isDismissed: true }]],
  ['is followed by an approval of its author', false, [{}, { id: 7, verdict: 'approved' }]],
  ['is that of a reader', false, [{ refusal: 'no_write_access' }]],
])('a request for changes that %s holds an approved pull request: %s', (_name, isHeld, changes) => {
  const { admission } = judge([APPROVAL, ...changes.map((change) => ({ ...REQUEST, ...change }))]);
  expect(admission).toMatchObject({ by: 'maria' });
  expect('hold' in admission && admission.hold.startsWith('`kim` requests changes.')).toBe(isHeld);
});

test('a protection gets its number of official approvals by different maintainers, of which one must be new', () => {
  const holdOf = (other: Partial<Vote>, spent: string[] = []) =>
    (
      judge([APPROVAL, { ...APPROVAL, id: 6, login: 'kim', ...other }], { required: 2, spent })
        .admission as Admission
    ).hold;
  for (const other of [{ login: 'maria' }, { commit: 'earlier' }, { refusal: 'bot' as const }])
    expect(holdOf(other)).toBe('it has 1 of the 2 approvals that the branch protection requires');
  expect(holdOf({ isOfficial: false })).toContain('That of `kim` is not official');
  expect([holdOf({}), holdOf({}, ['review:5'])]).toEqual([undefined, undefined]);
});

test('an approval outlasts a merge of the base, unless the protection dismisses it', () => {
  const merged = { commits: ['head', 'merge'] };
  expect(judge([{ ...APPROVAL, isStale: true }], merged).admission).toHaveProperty('ids');
  expect(judge([{ ...APPROVAL, isStale: true, isDismissed: true }], merged).admission).toEqual({
    refusal: expect.stringContaining('the branch protection has dismissed'),
  });
});
