import { type teams } from '@whoosh/contracts';
import { expect, test } from 'vitest';
import { lostRoundComment, pullRequestComment, resultComment, teamComment } from './work-comment.ts';
import { type Work } from '../../tasks/domain/work.ts';

const team = {
  members: [
    { role: 'executor', agent_id: 'profile:claude' },
    { role: 'reviewer', agent_id: 'profile:claude' },
  ],
  missing: [{ role: 'executor', skills: ['go'], reason: 'no agent is configured. Set WHOOSH_AGENT' }],
  reason: 'stopped by @dev',
} as unknown as teams.TeamView;

test.each([
  { happened: 'waiting' as const, text: 'Set WHOOSH\\_AGENT (`go`)' },
  { happened: 'working' as const, text: '**`claude` works on this issue.**' },
  { happened: 'cancelled' as const, text: 'Team cancelled' },
  { happened: 'in_review' as const, text: undefined },
  { happened: 'completed' as const, text: undefined },
])('a team that is $happened: $text', ({ happened, text }) => {
  const body = teamComment(happened, team)?.body;
  if (text === undefined) expect(body).toBeUndefined();
  else expect(body).toContain(text);
  expect(body ?? '').not.toMatch(/@dev/);
});

test('one comment changes from waiting to working', () => {
  expect(teamComment('waiting', team)?.topic).toBe(teamComment('working', team)?.topic);
});

test.each([
  { name: 'a round with a result', status: 'in_review' as const, newest: 2, text: undefined },
  {
    name: 'a round without a result',
    status: 'in_review' as const,
    newest: 1,
    text: 'it crashed. To try again',
  },
  { name: 'a round in which an agent works', status: 'working' as const, newest: 1, text: undefined },
])('the comment on the pull request after $name: $text', ({ status, newest, text }) => {
  const round = { number: 2, role: 'executor' as const, reason: 'there is new feedback' };
  const work = { result: { round: newest }, pullRequest: { number: 8 } } as unknown as Work;
  const comment = lostRoundComment({ status, round, reason: 'it crashed.' }, work);
  if (text === undefined) expect(comment).toBeUndefined();
  else expect(comment).toMatchObject({ topic: 'round_2', pullRequest: 8 });
  expect(comment?.body ?? '').toContain(text ?? '');
});

test('while an agent works, the comment links to its live view', () => {
  const liveView = 'https://whoosh.example.com/#/agents/a';
  expect(teamComment('working', team, liveView)?.body).toContain(`[Watch the agent](${liveView})`);
});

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
const BLOCKED = { state: 'blocked', reason: '`a` failed' } as const;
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
