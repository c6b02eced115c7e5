import { teams } from '@whoosh/contracts';
import { teamView } from '@whoosh/contracts/testing';
import { expect, test } from 'vitest';
import { ignoresProgress } from './ignored-events.ts';

test.for<[string, string, Partial<teams.TeamView>, boolean]>([
  ['starts', 'creating', {}, true],
  ['is queued', 'wanted', { queued: { position: 1, reason: 'full' } }, false],
  ['waits for an image', 'wanted', { reason: 'no image' }, false],
  ['may have left the queue', 'running', {}, false],
  ['was cancelled', 'creating', { status: 'cancelled' }, false],
])('the event of a team whose agent %s', ([, start, more, isIgnored]) => {
  const member = { role: 'executor' as const, agent_id: 'a', score: 1, reasons: [], deployment_id: null };
  const data = teamView({
    status: 'composed',
    reason: null,
    round: { number: 1, role: 'executor', reason: 'test', feedback: 0 },
    members: [{ ...member, deployment_status: start }],
    ...more,
  });
  expect(ignoresProgress({ type: teams.teamChanged.type, data })).toBe(isIgnored);
});
