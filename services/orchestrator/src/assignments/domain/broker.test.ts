import { Random } from '@whoosh/stdx';
import { expect, test } from 'vitest';
import { newAgent, profile } from '../../../test/domain-fixtures.ts';
import { type Agent } from '../../agents/domain/agent.ts';
import { type Assignment, type AssignmentInput, isLeased, LEASES_MAX, stepAssignment } from './assignment.ts';
import { brokerInputs } from './broker.ts';

const BEAT_MS = 1_000;

function newAssignment(id: string, over: Partial<Assignment> = {}): Assignment {
  const order = { id, taskId: 't', role: null, capabilities: [], requestedBy: 'user:ada', ...over };
  return apply(undefined, { type: 'requested', at: 0, order });
}

function apply(assignment: Assignment | undefined, input: AssignmentInput): Assignment {
  const result = stepAssignment(assignment, input);
  if ('rejected' in result) throw result.rejected;
  return result.state;
}

function agent(agentId: string, over: Partial<Agent> = {}): Agent {
  return { ...newAgent({ agentId, profile: { ...profile, acceptsAssignments: true } }), ...over };
}

test.each([
  { name: 'an idle agent gets the task', agents: [agent('a')], to: 'a' },
  { name: 'a working agent gets none', agents: [agent('a', { activity: 'working' })] },
  { name: 'a stale agent gets none', agents: [agent('a', { status: 'stale' })] },
  { name: 'an agent that left gets none', agents: [agent('a', { removedAt: 1 })] },
  {
    name: 'an agent that accepts no assignments gets none',
    agents: [agent('a', { acceptsAssignments: false })],
  },
  {
    name: 'the role must fit',
    agents: [agent('a'), agent('b', { role: 'reviewer' })],
    role: 'reviewer',
    to: 'b',
  },
  {
    name: 'the capabilities must fit',
    agents: [agent('a'), agent('b', { capabilities: ['*'] })],
    capabilities: ['rust'],
    to: 'b',
  },
  {
    name: 'another agent than the last one is preferred',
    agents: [agent('a'), agent('b')],
    agentId: 'a',
    to: 'b',
  },
  {
    name: 'the last agent gets it again when there is no other',
    agents: [agent('a')],
    agentId: 'a',
    to: 'a',
  },
])('$name', ({ agents, to, role = null, capabilities = [], agentId = null }) => {
  const assignments = [{ ...newAssignment('x', { role, capabilities }), agentId }];
  const inputs = brokerInputs({ assignments, agents, beatMs: BEAT_MS, now: 10 });
  expect(inputs.map(({ input }) => 'agentId' in input && input.agentId)).toEqual(
    to === undefined ? [] : [to],
  );
});

const seat = { teamId: 'team', attempt: 1, role: 'executor', round: 1, candidates: ['c', 'b'] };

test.each([
  { name: 'the best idle candidate first', agents: [agent('b'), agent('c')], to: 'c' },
  { name: 'the next candidate', agents: [agent('b'), agent('c', { activity: 'working' })], to: 'b' },
  {
    name: 'an agent that came later and has all skills',
    agents: [agent('d', { capabilities: ['*'] })],
    to: 'd',
  },
  {
    name: 'the agent that claimed it, although it accepts no other tasks',
    agents: [agent('c', { acceptsAssignments: false }), agent('d', { capabilities: ['*'] })],
    to: 'c',
  },
  { name: 'no agent without the skills', agents: [agent('d')], to: undefined },
  { name: 'an agent of a pool', agents: [agent('c', { source: 'deployed' })], to: 'c' },
])('the seat of a team goes to $name', ({ agents, to }) => {
  const assignments = [newAssignment('x', { seat, capabilities: ['rust'] })];
  const [due] = brokerInputs({ assignments, agents, beatMs: BEAT_MS, now: 10 });
  expect(due?.input).toEqual(to && { type: 'offered', at: 10, agentId: to, acceptUntil: 30_010 });
});

test.each([
  {
    name: 'waits a minute for a running agent, when one can be started',
    candidates: ['b', 'profile:claude'],
    now: 59_999,
  },
  {
    name: 'then gets a new agent',
    candidates: ['b', 'profile:claude'],
    now: 60_000,
    reason: 'no running agent is idle',
  },
  { name: 'waits on, when none can be started', candidates: ['b'], now: 9e9 },
])('a team $name', ({ candidates, now, reason }) => {
  const assignments = [newAssignment('x', { seat: { ...seat, candidates } })];
  const agents = [agent('b', { activity: 'working' })];
  const [due] = brokerInputs({ assignments, agents, beatMs: BEAT_MS, now });
  expect(due?.input).toEqual(
    reason ? { type: 'abandoned', at: now, reason } : { type: 'held', at: now, position: 1 },
  );
});

test('an agent of a pool gets no task without a seat, because its result would reach nobody', () => {
  const agents = [agent('a', { source: 'deployed' })];
  const assignments = [newAssignment('x')];
  expect(brokerInputs({ assignments, agents, beatMs: BEAT_MS, now: 10 })).toEqual([]);
});

test.each([
  { name: 'waits', inputs: [], hasResult: true, status: 'cancelled' },
  { name: 'is worked on, without a result', inputs: ['accepted'], hasResult: false, status: 'cancelled' },
  { name: 'has led to a result', inputs: ['accepted'], hasResult: true, status: 'completed' },
  { name: 'was reported as failed', inputs: ['accepted', 'failed'], hasResult: true, status: 'failed' },
])('an unwanted assignment that $name is $status', ({ inputs, hasResult, status }) => {
  let assignment = newAssignment('x', { seat });
  const lease = { at: 1, agentId: 'c', epoch: 1 };
  if (inputs.includes('accepted')) {
    assignment = apply(assignment, { type: 'offered', at: 0, agentId: 'c', acceptUntil: 9 });
    assignment = apply(assignment, { type: 'accepted', ...lease });
  }
  if (inputs.includes('failed'))
    assignment = apply(assignment, { type: 'reported', ...lease, outcome: 'failed', summary: '' });
  const ended = apply(assignment, { type: 'unwanted', at: 2, reason: 'the team has ended', hasResult });
  expect(ended.status).toBe(status);
  const late = stepAssignment(ended, { type: 'accepted', ...lease });
  expect('rejected' in late).toBe(status === 'cancelled');
});

test.each([
  { name: 'keeps the lease while it sends claims', over: {}, now: 29_999 },
  {
    name: 'loses it when it does not accept in time',
    over: {},
    now: 30_000,
    lost: 'a did not accept in time',
  },
  { name: 'loses it when it has left', over: { removedAt: 1 }, now: 2, lost: 'a has left' },
  {
    name: 'loses it when it is silent for longer than it promised',
    over: { status: 'offline' as const, lastSeen: 0 },
    isAccepted: true,
    now: 45_000,
    lost: 'a is silent',
  },
  {
    name: 'may be silent for the time that it promised',
    over: {
      status: 'offline' as const,
      lastSeen: 0,
      lastClaim: {
        beatIndex: 1,
        state: 'executing' as const,
        taskId: 't',
        beatsLeft: 60,
        progress: null,
        at: 0,
      },
    },
    isAccepted: true,
    now: 59_999,
  },
])('an agent $name', ({ over, now, lost, isAccepted = false }) => {
  const offered = apply(newAssignment('x'), { type: 'offered', at: 0, agentId: 'a', acceptUntil: 30_000 });
  const assignment = isAccepted
    ? apply(offered, { type: 'accepted', at: 0, agentId: 'a', epoch: 1 })
    : offered;
  const inputs = brokerInputs({
    assignments: [assignment],
    agents: [agent('a', over)],
    beatMs: BEAT_MS,
    now,
  });
  expect(inputs.map(({ input }) => 'reason' in input && input.reason)).toEqual(
    lost === undefined ? [] : [lost],
  );
});

test.each(['done', 'failed'] as const)('an agent may repeat its report "%s"', (outcome) => {
  const offered = apply(newAssignment('x'), { type: 'offered', at: 0, agentId: 'a', acceptUntil: 30_000 });
  const report = { type: 'reported', at: 1, agentId: 'a', epoch: 1, outcome, summary: '' } as const;
  const reported = apply(offered, report);
  expect(apply(reported, report)).toBe(reported);
});

test('after too many lost leases, the assignment fails', () => {
  let assignment = newAssignment('x');
  for (let epoch = 1; epoch <= LEASES_MAX; epoch += 1) {
    expect(assignment.status).toBe('waiting');
    assignment = apply(assignment, { type: 'offered', at: 0, agentId: 'a', acceptUntil: 1 });
    assignment = apply(assignment, { type: 'revoked', at: 0, epoch, reason: 'silent' });
  }
  expect(assignment.status).toBe('failed');
});

test('only the agent with the lease can report, each agent has one lease, and epochs only grow', () => {
  const names = ['a', 'b', 'c'];
  let lateReports = 0;
  for (let seed = 1; seed <= 500; seed += 1) {
    const random = new Random(seed);
    let all = ['x', 'y', 'z'].map((id) => newAssignment(id));
    /** What each agent believes to have. */
    const leases: { id: string; agentId: string; epoch: number }[] = [];
    for (let now = 1_000; now < 200_000; now += random.int(500, 20_000)) {
      const agents = names.map((name) =>
        random.chance(0.3) ? agent(name, { status: 'offline', lastSeen: 0 }) : agent(name),
      );
      const open = all.filter(({ status }) => status === 'waiting' || isLeased({ status }));
      for (const { assignmentId, input } of brokerInputs({
        assignments: open,
        agents,
        beatMs: BEAT_MS,
        now,
      })) {
        all = all.map((one) => {
          if (one.id !== assignmentId) return one;
          const after = apply(one, input);
          expect(after.epoch).toBeGreaterThanOrEqual(one.epoch);
          if (input.type === 'offered')
            leases.push({ id: one.id, agentId: input.agentId, epoch: after.epoch });
          return after;
        });
      }
      const holders = all.filter(isLeased).map(({ agentId }) => agentId);
      expect(new Set(holders).size).toBe(holders.length);
      if (leases.length === 0) continue;
      const { id, ...lease } = random.pick(leases);
      const before = all.find((one) => one.id === id) as Assignment;
      const input = random.chance(0.6)
        ? ({ type: 'accepted', at: now, ...lease } as const)
        : ({
            type: 'reported',
            at: now,
            outcome: 'done',
            summary: `${lease.agentId} ${lease.epoch}`,
            ...lease,
          } as const);
      const result = stepAssignment(before, input);
      if ('rejected' in result) lateReports += 1;
      else {
        expect(lease).toEqual({ agentId: before.agentId, epoch: before.epoch });
        all = all.map((one) => (one.id === id ? result.state : one));
      }
    }
    for (const { status, summary, agentId, epoch } of all) {
      if (status === 'completed') expect(summary).toBe(`${agentId} ${epoch}`);
    }
  }
  expect(lateReports).toBeGreaterThan(100);
});

test('seats that find no idle agent get a position after a moment, and lose it with their offer', () => {
  const seat = { teamId: 'team', attempt: 1, role: 'executor', round: 1, candidates: ['a'] };
  const assignments = [newAssignment('x', { seat }), newAssignment('no-seat'), newAssignment('y', { seat })];
  const view = { assignments, agents: [agent('a', { activity: 'working' })], beatMs: BEAT_MS };
  expect(brokerInputs({ ...view, now: 1_000 })).toEqual([]);
  const inputs = brokerInputs({ ...view, now: 9_000 });
  expect(inputs).toMatchObject([
    { assignmentId: 'x', input: { type: 'held', position: 1 } },
    { assignmentId: 'y', input: { type: 'held', position: 2 } },
  ]);
  const held = apply(assignments[0], inputs[0]!.input);
  // The wait for an idle agent does not begin again.
  expect(held).toMatchObject({ status: 'waiting', queuePosition: 1, updatedAt: 0 });
  expect(brokerInputs({ ...view, assignments: [held], now: 10_000 })).toEqual([]);
  expect(apply(held, { type: 'offered', at: 1, agentId: 'a', acceptUntil: 2 })).not.toHaveProperty(
    'queuePosition',
  );
});
