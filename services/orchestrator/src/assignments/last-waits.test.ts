import { type Bus } from '@whoosh/bus';
import { CallError, type tasks } from '@whoosh/contracts';
import { taskView } from '@whoosh/contracts/testing';
import { isoTime } from '@whoosh/stdx';
import { expect, test } from 'vitest';
import { newAgent } from '../../test/domain-fixtures.ts';
import { type Assignment, stepAssignment } from './domain/assignment.ts';
import { brokerInputs } from './domain/broker.ts';
import { LastWaits } from './last-waits.ts';

const DAY_MS = 24 * 3_600_000;
const WAIT = { reason: 'Weekly limit', since: isoTime(0), until: null, roles: ['executor'] };

function accepted(): Assignment {
  const seat = { teamId: 'team', attempt: 1, role: 'executor', round: 1, candidates: ['a'] };
  const order = { id: 'x', taskId: 't', role: null, capabilities: [], requestedBy: 'team', seat };
  const result = stepAssignment(undefined, { type: 'requested', at: 0, order });
  if ('rejected' in result) throw result.rejected;
  return { ...result.state, status: 'accepted', agentId: 'a', epoch: 1 };
}

test.each<[string, Partial<tasks.TaskView> | CallError, boolean]>([
  ['loses its lease when it has never waited', {}, true],
  ['keeps its lease while it waits', { provider_wait: WAIT }, false],
  ['keeps its lease for a day after its wait', { provider_wait_ended_at: isoTime(DAY_MS + 1) }, false],
  ['loses its lease a day after its wait', { provider_wait_ended_at: isoTime(DAY_MS) }, true],
  ['keeps its lease while the monitor does not answer', new CallError('unavailable', 'no answer'), false],
])('after two days, an agent %s', async (_name, task, isRevoked) => {
  const call = () => (task instanceof CallError ? Promise.reject(task) : Promise.resolve(taskView(task)));
  const view = { assignments: [accepted()], agents: [newAgent({ agentId: 'a' })], now: 2 * DAY_MS };
  const lastWaits = await new LastWaits({ call: call as Bus['call'] }).read(view.assignments, view.now);
  const inputs = brokerInputs({ ...view, lastWaits, beatMs: undefined });
  expect(inputs).toMatchObject(isRevoked ? [{ input: { reason: 'a did not finish within a day' } }] : []);
});
