import { expect, test } from 'vitest';
import { pullRequestComment, resultComment } from './issue-comments.ts';

test.each([
  { outcome: 'question' as const, text: 'Answer in a comment' },
  { outcome: 'no_change' as const, text: 'Close the issue if you agree' },
  { outcome: 'failed' as const, text: 'To try again' },
  { outcome: 'done' as const, text: undefined },
  { outcome: 'approved' as const, text: undefined },
])('a round that ends with $outcome: $text', ({ outcome, text }) => {
  const result = {
    round: 2,
    outcome,
    agent: 'claude',
    summary: 'Thanks @dev, fixes #3',
    notices: [],
    answers: [],
  };
  const comment = resultComment(result, []);
  if (text === undefined) expect(comment).toBeUndefined();
  else expect(comment?.body).toContain(text);
  expect(comment?.body ?? '').not.toMatch(/@dev|#3|is kept/);
  const saved = resultComment({ ...result, head: 'abc1234' }, [])?.body ?? '';
  expect(saved.includes('kept in commit abc1234')).toBe(outcome === 'failed');
});

const WAITING = { state: 'waiting', on: 'checks', reason: 'its checks run' } as const;
const BLOCKED = { state: 'blocked', reason: '`a` failed', causes: ['checks_failed'] } as const;
const READY = { state: 'ready' } as const;

test.each([
  ['is a draft while its checks run.', WAITING, true, false],
  ['is a draft, because `a` failed.', BLOCKED, true, false],
  ['is marked as ready, although `a` failed.', BLOCKED, false, true],
  ['is not ready while its checks run. Do not merge it yet', WAITING, false, false],
  ['is ready for review.', READY, false, false],
  ['is ready for review, but Gitea still shows it as a draft.', READY, true, false],
  ['is a draft, because a person has marked it as one.', READY, true, true],
])('the comment on a pull request: %s', (text, readiness, isDraft, isByPerson) => {
  expect(pullRequestComment(8, readiness, { isDraft, isByPerson }).body).toContain(
    `**Pull request #8** ${text}`,
  );
});

test('a ready step says where WHOOSH merges it', () => {
  const { body } = pullRequestComment(8, READY, {
    isDraft: false,
    isByPerson: false,
    ownMerge: { into: 'p' },
  });
  expect(body).toBe('**Pull request #8** is ready. WHOOSH merges it into `p`.');
});

test('a change that was held back is named', () => {
  const notices = ['`ci.yml` was not changed: only people change workflows.'];
  const result = {
    round: 1,
    outcome: 'no_change' as const,
    agent: 'claude',
    summary: 'Done.',
    notices,
    answers: [],
  };
  const body = resultComment(result, [])?.body;
  expect(body).toContain('only people change workflows');
  expect(body).not.toContain('Nothing to change');
});
