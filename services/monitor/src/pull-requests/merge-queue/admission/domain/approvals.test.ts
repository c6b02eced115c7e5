import { expect, test } from 'vitest';
import { type ApprovalFacts, judgeApprovals, type Vote } from './approvals.ts';

const APPROVAL: Vote = {
  id: 5,
  login: 'maria',
  verdict: 'approved',
  commit: 'head',
  isDismissed: false,
  isStale: false,
  submittedAt: 10_000,
  refusal: undefined,
};
const REQUEST: Vote = { ...APPROVAL, id: 6, login: 'kim', verdict: 'changes_requested' };

function judge(votes: Vote[], facts: Partial<ApprovalFacts> = {}) {
  const times = { baseChangedAt: undefined, feedbackAt: undefined };
  return judgeApprovals({ votes, commits: ['head'], spent: [], ...times, ...facts });
}

test('the first approval of the head by a maintainer admits it, and later ones hold it too', () => {
  const earlier = { ...APPROVAL, id: 9, login: 'kim', submittedAt: 9_000 };
  expect(judge([APPROVAL, earlier], { baseChangedAt: 8_000, feedbackAt: 8_000 })).toEqual({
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
  ['the agent has got new feedback with or after it', {}, { feedbackAt: 10_000 }],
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

test('only a later, standing request for changes by a maintainer overrules an approval', () => {
  expect(judge([APPROVAL, REQUEST]).admission).toEqual({ refusal: 'a maintainer has requested changes' });
  for (const change of [
    { submittedAt: 9_000 },
    { isDismissed: true },
    { refusal: 'no_write_access' as const },
  ])
    expect(judge([APPROVAL, { ...REQUEST, ...change }]).admission).toHaveProperty('ids');
});

test('an approval outlasts a merge of the base, unless the protection dismisses it', () => {
  const merged = { commits: ['head', 'merge'] };
  expect(judge([{ ...APPROVAL, isStale: true }], merged).admission).toHaveProperty('ids');
  expect(judge([{ ...APPROVAL, isStale: true, isDismissed: true }], merged).admission).toEqual({
    refusal: expect.stringContaining('the branch protection has dismissed'),
  });
});
