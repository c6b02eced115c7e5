import { type teams } from '@whoosh/contracts';
import { expect, test } from 'vitest';
import { type Work } from '../../tasks/domain/work.ts';
import { lostRoundComment, teamComment } from './team-comment.ts';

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
